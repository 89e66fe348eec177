package org.bellwether.frontend.loop;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A monotonic clock that also counts the time while the machine is suspended.
///
/// `System.nanoTime` reads `CLOCK_MONOTONIC`, which stands still meanwhile on Linux. A node would
/// wake up with a lease that has ended, and would call its old state fresh. `CLOCK_BOOTTIME` is the
/// same clock without that gap, and costs as much to read (clock_gettime(2)).
///
/// Where the program may not call native functions, and on other systems, this is
/// `System.nanoTime`. For one thread at a time.
public final class SuspendClock {
    private static final int CLOCK_BOOTTIME = 7;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final @Nullable MethodHandle CLOCK_GETTIME = find();

    /// A `struct timespec`.
    private final MemorySegment time = Arena.ofAuto().allocate(2 * ValueLayout.JAVA_LONG.byteSize(),
            ValueLayout.JAVA_LONG.byteAlignment());

    @SuppressWarnings("restricted") // Called only if it is allowed.
    private static @Nullable MethodHandle find() {
        boolean is64Bit = ValueLayout.ADDRESS.byteSize() == Long.BYTES;
        if (!is64Bit || !Files.isDirectory(Path.of("/proc/self/task"))
                || !SuspendClock.class.getModule().isNativeAccessEnabled())
            return null;
        var linker = Linker.nativeLinker();
        var handle = linker.defaultLookup().find("clock_gettime")
                .map(function -> linker.downcallHandle(function,
                        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS),
                        Linker.Option.critical(false)))
                .orElse(null);
        return handle != null && read(handle, Arena.ofAuto().allocate(2 * Long.BYTES, Long.BYTES))
                ? handle
                : null;
    }

    private static boolean read(MethodHandle clock, MemorySegment time) {
        try {
            return (int) clock.invokeExact(CLOCK_BOOTTIME, time) == 0;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Returns nanoseconds from an arbitrary origin, which differs from that of `System.nanoTime`.
    public long nanoTime() {
        var clock = CLOCK_GETTIME;
        if (clock == null) return System.nanoTime();
        if (!read(clock, time)) throw new IllegalStateException("CLOCK_BOOTTIME cannot be read");
        return time.get(ValueLayout.JAVA_LONG, 0) * SECOND_NANOS
                + time.get(ValueLayout.JAVA_LONG, Long.BYTES);
    }
}
