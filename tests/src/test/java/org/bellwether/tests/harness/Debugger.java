package org.bellwether.tests.harness;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.Method;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A debugger that suspends the JVM of a node at a [KillPoint]. The program therefore needs no hooks for tests.
public final class Debugger implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ATTACH = "com.sun.jdi.SocketAttach";
    private static final String LISTENING = "Listening for transport dt_socket at address: ";

    private final VirtualMachine vm;
    private final KillPoint point;
    private final BellProcess process;
    private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    /// The failure of the thread that handles debugger events.
    private volatile int passed;

    private Debugger(VirtualMachine vm, KillPoint point, BellProcess process) {
        this.process = process;
        this.vm = vm;
        this.point = point;
    }

    /// Returns the JVM option that accepts a debugger, at a free port.
    ///
    /// @param held whether the JVM waits for the debugger before it runs
    static String agent(boolean held) {
        return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=" + (held ? "y" : "n")
                + ",address=127.0.0.1:0";
    }

    /// Suspends the process, which was started with that option, at its next arrival at the point.
    ///
    /// @throws AssertionError if the point is not in the program
    static Debugger arm(BellProcess process, KillPoint point) {
        int port = Integer.parseInt(
                process.awaitLine(LISTENING).substring(LISTENING.length()).strip());
        return new Debugger(attach(port), point, process).start();
    }

    /// Resumes the process, which is at this point, and suspends it at the next one. Closing either
    /// debugger closes both.
    public Debugger continueTo(KillPoint next) {
        awaitThere();
        var requests = vm.eventRequestManager();
        requests.deleteEventRequests(List.copyOf(requests.classPrepareRequests()));
        requests.deleteAllBreakpoints();
        var debugger = new Debugger(vm, next, process).start();
        vm.resume();
        return debugger;
    }

    private Debugger start() {
        arm();
        Thread.ofPlatform().daemon().name("debugger").start(this::run);
        return this;
    }

    private static VirtualMachine attach(int port) {
        var connector = connector();
        var how = connector.defaultArguments();
        set(how, "hostname", "127.0.0.1");
        set(how, "port", Integer.toString(port));
        set(how, "timeout", Long.toString(TIMEOUT.toMillis()));
        try {
            return connector.attach(how);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        } catch (IllegalConnectorArgumentsException wrong) {
            throw new AssertionError(wrong);
        }
    }

    private static void set(Map<String, Connector.Argument> how, String name, String value) {
        var argument = how.get(name);
        if (argument == null) throw new AssertionError(ATTACH + " takes no " + name);
        argument.setValue(value);
    }

    private static AttachingConnector connector() {
        return Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals(ATTACH)).findFirst()
                .orElseThrow(() -> new AssertionError("the JDK has no connector " + ATTACH));
    }

    private void arm() {
        // Registered before the search: a class that is loaded in between is found twice, not missed.
        var prepared = vm.eventRequestManager().createClassPrepareRequest();
        prepared.addClassFilter(point.type);
        prepared.setSuspendPolicy(EventRequest.SUSPEND_ALL);
        prepared.enable();
        for (var type : vm.classesByName(point.type))
            breakAt(type);
    }

    private void breakAt(ReferenceType type) {
        var methods = new ArrayList<Method>();
        for (var method : type.methodsByName(point.method)) {
            if (method.declaringType().equals(type) && !method.isAbstract() && !method.isNative())
                methods.add(method);
        }
        if (methods.isEmpty()) throw new AssertionError(point.whyItCannotBeReached());
        vm.eventRequestManager().deleteAllBreakpoints();
        for (var method : methods) {
            var request = vm.eventRequestManager().createBreakpointRequest(method.location());
            request.setSuspendPolicy(EventRequest.SUSPEND_ALL);
            request.enable();
        }
    }

    private void run() {
        try {
            boolean there = false;
            while (!there) {
                var events = vm.eventQueue().remove();
                for (var event : events) {
                    if (event instanceof ClassPrepareEvent prepared)
                        breakAt(prepared.referenceType());
                    if (event instanceof BreakpointEvent hit) there |= isThePoint(hit);
                }
                if (!there) events.resume();
            }
            reached.complete(true);
        } catch (VMDisconnectedException | InterruptedException gone) {
            reached.completeExceptionally(new AssertionError(
                    "the process ended before it reached " + point.text() + "\n"
                            + process.text(),
                    gone));
        } catch (Throwable broken) {
            reached.completeExceptionally(broken);
        }
    }

    private boolean isThePoint(BreakpointEvent hit) throws IncompatibleThreadStateException {
        if (!point.caller.isEmpty()) {
            var thread = hit.thread();
            if (thread.frameCount() < 2) return false;
            var caller = thread.frame(1).location().method();
            var name = caller.declaringType().name() + "." + caller.name();
            if (!name.equals(point.caller)) return false;
        }
        int now = passed + 1;
        passed = now;
        return now == point.times;
    }

    /// Waits until the process is suspended at the point.
    public void awaitThere() {
        if (isThereWithin(TIMEOUT)) return;
        throw new AssertionError(point + " was not reached within " + TIMEOUT + ": "
                + point.text() + "; was there " + passed + " times of " + point.times + "\n"
                + process.text());
    }

    /// @throws AssertionError if the process ended before
    public boolean isThereWithin(Duration timeout) {
        try {
            return reached.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException notYet) {
            return false;
        } catch (ExecutionException failed) {
            throw new AssertionError(String.valueOf(failed.getCause()), failed);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError(ended);
        }
    }

    /// Detaches from the process if it still runs.
    @Override
    public void close() {
        try {
            vm.dispose();
        } catch (VMDisconnectedException gone) {
            // The process was killed, as expected.
        }
    }
}
