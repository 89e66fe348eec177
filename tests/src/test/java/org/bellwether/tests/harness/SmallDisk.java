package org.bellwether.tests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A small file system, mounted on a directory. Each process that starts with [#before] gets its own, with a copy of the
/// directory's files. Other processes do not see it.
public record SmallDisk(Path dir) {
    /// The command that mounts it and then executes a program, see [BellProcess#startIn].
    public List<String> before() {
        return before(300);
    }

    public List<String> before(int mebibytes) {
        return List.of("unshare", "-Urm", "sh", "-c",
                "(cd \"$0\" && mount -t tmpfs -o size=" + mebibytes
                        + "m none \"$0\" && cp -a . \"$0\") && exec \"$@\"",
                dir.toString());
    }

    /// Skips the test if mounting is not allowed.
    public void require() throws IOException, InterruptedException {
        Process trial;
        try {
            var command = new ArrayList<>(before());
            command.add("true");
            trial = new ProcessBuilder(command).start();
        } catch (IOException noSuchProgram) {
            assumeTrue(false, "not run: no unshare here");
            return;
        }
        assumeTrue(trial.waitFor(10, TimeUnit.SECONDS) && trial.exitValue() == 0,
                "not run: mounting is not allowed here");
    }

    private Path filler(BellProcess node) {
        return Path.of("/proc/" + node.pid() + "/root" + dir.toAbsolutePath(), "filler");
    }

    /// Fills it to the last byte.
    public void fill(BellProcess node) throws IOException {
        fill(node, 0);
    }

    public void fill(BellProcess node, int leftMebibytes) throws IOException {
        try (var out = FileChannel.open(filler(node), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            var zeros = ByteBuffer.allocate(1 << 20);
            while (filler(node).toFile().getUsableSpace() >= (long) leftMebibytes << 20)
                out.write(zeros.rewind());
        } catch (IOException full) {
            if (!Files.exists(filler(node))) throw full;
        }
    }

    public void makeRoom(BellProcess node) throws IOException {
        Files.delete(filler(node));
    }
}
