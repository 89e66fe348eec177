package org.bellwether.archive.backups.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/// The directories whose content systemd deletes when this process's service stops.
public final class ServiceSandbox {
    /// `PrivateTmp` covers the first two, and `RemoveIPC` the third.
    private static final List<Path> TEMPORARY = Stream.of("/tmp", "/var/tmp", "/dev/shm")
            .map(Path::of).toList();
    private static final boolean HAS_PRIVATE_TMP = hasPrivateTmp();

    private ServiceSandbox() {}

    private static boolean hasPrivateTmp() {
        try (var mounts = Files.lines(Path.of("/proc/self/mountinfo"), ISO_8859_1)) {
            return mounts.anyMatch(mount -> mount.matches(".*/systemd-private-\\S+ /tmp .*"));
        } catch (IOException noLinux) {
            return false;
        }
    }

    /// Returns why backups in this directory would not last; null if they would. Reads no file.
    public static @Nullable String refusalOf(Path dir) {
        return HAS_PRIVATE_TMP && TEMPORARY.stream().anyMatch(dir.normalize()::startsWith)
                ? "systemd deletes the service's files in " + dir + " whenever the node stops;"
                        + " choose another directory, and add it to ReadWritePaths"
                : null;
    }
}
