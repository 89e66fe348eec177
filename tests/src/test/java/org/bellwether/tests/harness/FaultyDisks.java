package org.bellwether.tests.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Makes the fsyncs of a process fail or stall, or the reads of its table files fail, with a small C library in front of libc.
public final class FaultyDisks {
    private static final String SHIM = """
            #include <errno.h>
            #include <limits.h>
            #include <stdio.h>
            #include <string.h>
            #include <sys/syscall.h>
            #include <unistd.h>
            static int has(const char *fault) {
                char flag[PATH_MAX];
                snprintf(flag, sizeof flag, "%s/%d.%s", FLAGS, getpid(), fault);
                return access(flag, F_OK) == 0;
            }
            static int sync_with(long call, int fd) {
                while (has("stall")) usleep(10000);
                if (!has("failure")) return syscall(call, fd);
                errno = EIO;
                return -1;
            }
            ssize_t pread64(int fd, void *into, size_t count, off_t at) {
                char link[64], file[PATH_MAX] = "";
                snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
                if (access(FLAGS "/unreadable", F_OK) || readlink(link, file, PATH_MAX - 1) < 0
                        || !strstr(file, ".sst"))
                    return syscall(SYS_pread64, fd, into, count, at);
                errno = EIO;
                return -1;
            }
            ssize_t pread(int fd, void *into, size_t count, off_t at) {
                return pread64(fd, into, count, at);
            }
            int fdatasync(int fd) { return sync_with(SYS_fdatasync, fd); }
            int fsync(int fd) { return sync_with(SYS_fsync, fd); }
            """;

    private final Path dir;
    private final Path library;

    /// Compiles the library, or skips the test if there is no C compiler.
    public FaultyDisks(Path dir) throws IOException {
        assumeTrue(Terminal.has("cc"), "cc is not on the PATH");
        this.dir = dir;
        this.library = dir.resolve("shim.so");
        var source = Files.writeString(dir.resolve("shim.c"), SHIM);
        var compiler = BellProcess.startAs(List.of("cc"), "-shared", "-fPIC",
                "-DFLAGS=\"" + dir + "\"", "-o", library.toString(), source.toString());
        assertEquals(0, compiler.awaitExit(), compiler::text);
    }

    /// Returns the words before a command that load the library into its process.
    public List<String> wrapper() {
        return List.of("env", "LD_PRELOAD=" + library);
    }

    /// Makes all further fsyncs of the process fail.
    public void fail(BellProcess process) throws IOException {
        Files.createFile(dir.resolve(process.pid() + ".failure"));
    }

    /// Makes all processes fail to read RocksDB's sorted files, until the returned file is deleted.
    public Path failReads() throws IOException {
        return Files.createFile(dir.resolve("unreadable"));
    }

    /// Blocks the fsyncs of the process while `meanwhile` runs.
    public void stall(BellProcess process, Runnable meanwhile) {
        try {
            var flag = Files.createFile(dir.resolve(process.pid() + ".stall"));
            meanwhile.run();
            Files.delete(flag);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
