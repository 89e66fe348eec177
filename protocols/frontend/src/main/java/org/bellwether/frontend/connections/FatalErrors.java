package org.bellwether.frontend.connections;

import io.netty.handler.codec.DecoderException;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the [Error]s of a node, such as a thread that cannot be started. Any of them may leave a
/// part dead for good, so the node halts.
///
/// The threads of its event loops are in this group, and so is each thread that they start. An
/// error arrives here when it ends such a thread, or when code that catches everything calls
/// [#escalate].
public final class FatalErrors extends ThreadGroup {
    private static final Logger log = LoggerFactory.getLogger(FatalErrors.class);

    private volatile Consumer<Throwable> listener = _ -> {};

    public FatalErrors(String name) {
        super(name);
    }

    /// @param halt called on any thread
    public void onError(Consumer<Throwable> halt) {
        listener = halt;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable cause) {
        // Logging needs memory, which may be what is lacking.
        if (isFatal(cause)) report(cause);
        super.uncaughtException(thread, cause);
    }

    public void report(Throwable cause) {
        listener.accept(cause);
    }

    /// Halts the node of the current thread if the cause is fatal.
    public static void escalate(Throwable cause) {
        var root = cause instanceof DecoderException && cause.getCause() != null
                ? cause.getCause()
                : cause;
        if (isFatal(root) && Thread.currentThread().getThreadGroup() instanceof FatalErrors errors)
            errors.report(root);
    }

    /// Lets the fatal errors of all other threads in this process halt the node too.
    public void adoptAllThreads() {
        Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> {
            if (isFatal(cause)) report(cause);
            log.error("thread {} has failed", thread.getName(), cause);
        });
    }

    /// A client could cause the two exceptions, and closing its connection ends them.
    private static boolean isFatal(Throwable cause) {
        return cause instanceof Error && !(cause instanceof StackOverflowError)
                && !(cause instanceof OutOfDirectMemoryError)
                && !String.valueOf(cause.getMessage()).contains("direct buffer memory");
    }

    /// Returns a task that never fails, because an executor would hide that, and end a timer.
    public static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                escalate(failure);
                log.error("a task has failed", failure);
            }
        };
    }
}
