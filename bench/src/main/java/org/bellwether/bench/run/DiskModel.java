package org.bellwether.bench.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The disk that each server of a deployed system gets. The two slow ones are models, and neither is a
/// cloud volume.
enum DiskModel {
    /// The machine's own.
    LOCAL,
    /// The same, with a sleep before each fsync. It hides how many writes an fsync needs, and whether
    /// they overlap.
    SLEEP,
    /// A block device of its own with xfs, on which each write takes a while. It needs root.
    DEVICE;

    private static final Duration DELAY = Duration.ofMillis(1);
    private static final long DEVICE_BYTES = 3L << 30;

    /// @param prefix the words to put before the server's command
    record ServerDisk(Path directory, List<String> prefix) {}

    ServerDisk create(Launcher launcher) {
        return switch (this) {
            case LOCAL -> new ServerDisk(launcher.newDirectory(), List.of());
            case SLEEP ->
                new ServerDisk(launcher.newDirectory(), new FsyncDelay(launcher, DELAY).prefix());
            case DEVICE -> new ServerDisk(mountDevice(launcher), List.of());
        };
    }

    private static Path mountDevice(Launcher launcher) {
        var host = launcher.newMountPoint();
        var server = launcher.start(launcher.compile("slow-device", "-pthread"), host, DEVICE_BYTES,
                DELAY.toNanos() / 1_000);
        Polling.await("a slow device", Duration.ofSeconds(10), () -> {
            if (!server.process().isAlive()) throw new IllegalStateException(server.output());
            return Files.exists(host.resolve("disk"));
        });
        var device = launcher.run("losetup", "--find", "--show", "--direct-io=on",
                host.resolve("disk")).strip();
        try {
            var directory = launcher.newMountPoint();
            launcher.run("mkfs.xfs", "-q", "-K", device);
            launcher.run("mount", device, directory);
            return directory;
        } finally {
            // A device that is in use goes when it is unmounted.
            launcher.run("losetup", "--detach", device);
        }
    }
}
