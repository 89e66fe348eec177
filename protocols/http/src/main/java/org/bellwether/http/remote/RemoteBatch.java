package org.bellwether.http.remote;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Command;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.contract.ListedHistory;
import org.bellwether.contract.ReadCaller;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.http.exchange.Exchange;
import org.jspecify.annotations.Nullable;

/// Performs the calls of one request, and collects their outcomes. They all start in the same turn
/// of the loop, so writes share a commit, and reads share a round of heartbeats.
///
/// Once the outcomes fill a reply, further ones with values are [left out][RemoteReply#LEFT_OUT].
final class RemoteBatch {
    private static final long REPLY_BYTES_MAX = 2 * 1024 * 1024;
    private static final Outcome NO_MEMORY = new Outcome.Overloaded(Outcome.Busy.FULL,
            "the node has no memory for this call");
    private static final Outcome NEW_PERMISSIONS = new Outcome.Overloaded(Outcome.Busy.NOT_READY,
            "the user's permissions have changed during the read");

    private final Exchange exchange;
    private final UserStore store;
    private final List<RemoteCall> calls;
    private final OfferedCalls offered;
    private final ClientPort<?> port;
    private final Consumer<List<Outcome>> reply;
    private final Outcome[] outcomes;
    private final long beganNanos = System.nanoTime();
    private int unanswered;
    private long valueBytes;
    /// The time for which a watch waits is no latency. It is the only call of its request.
    private boolean isWatch;

    /// @param reply gets the outcomes in the order of the calls
    RemoteBatch(Exchange exchange, RemoteRequest request, ClientPort<?> port,
            Consumer<List<Outcome>> reply) {
        this.exchange = exchange;
        this.store = exchange.store();
        this.calls = request.calls();
        this.offered = new OfferedCalls(store, request.client());
        this.port = port;
        this.reply = reply;
        this.outcomes = new Outcome[calls.size()];
        this.unanswered = calls.size();
    }

    /// Decodes all calls before the first one starts. Their objects can take far more memory than
    /// their bytes, so they are counted.
    void start() {
        var starts = new ArrayList<Runnable>(calls.size());
        for (int i = 0; i < calls.size(); i++)
            starts.add(decode(i));
        if (exchange.memoryCheck().refusalOf(offered.objectBytes()) == null) {
            exchange.memoryCheck().held().accept(offered.objectBytes());
            starts.forEach(Runnable::run);
        } else {
            for (int i = 0; i < calls.size(); i++)
                answer(i, NO_MEMORY);
        }
    }

    /// Returns the task that starts the call, or refuses it.
    private Runnable decode(int index) {
        try {
            return switch (calls.get(index)) {
                case RemoteCall.OfRead call -> {
                    var read = offered.readOf(call);
                    if (isShared() && !RemoteRequest.mayShare(read))
                        throw new IllegalArgumentException("it needs a request of its own");
                    yield () -> read(index, call, read);
                }
                case RemoteCall.OfWrite call -> {
                    var command = offered.commandOf(call);
                    yield () -> write(index, call, command);
                }
            };
        } catch (IllegalArgumentException malformed) {
            var why = "the node refuses this call: " + malformed.getMessage();
            return () -> answer(index, new Outcome.Refused(new Refusal.Malformed(why)));
        }
    }

    private boolean isShared() {
        return calls.size() > 1;
    }

    private Duration timeoutOf(RemoteCall call) {
        return Duration
                .ofMillis(Math.clamp(call.timeoutMillis(), 0, store.limits().timeoutMillisMax()));
    }

    // Writes.

    private void write(int index, RemoteCall.OfWrite call, Command command) {
        var refusal = offered.refusalOf(command);
        if (refusal != null) {
            answer(index, new Outcome.Refused(refusal));
            return;
        }
        // The callback must not keep the command, which may be large.
        var feedEdit = feedEditIn(command);
        exchange.write(command, call.ack(), timeoutOf(call), outcome -> {
            if (feedEdit != null) store.recordChange(feedEdit, outcome);
            port.refusedWrites().addIfRefused(outcome);
            answer(index, withReadableKeys(outcome));
        });
    }

    private static @Nullable FeedEdit feedEditIn(Command command) {
        var inner = command instanceof NumberedWrite numbered ? numbered.command() : command;
        return inner instanceof FeedEdit edit ? edit : null;
    }

    private Outcome withReadableKeys(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(var result, var at))
                || !(result.unwrap() instanceof Result.Leased lease) || lease.keys().isEmpty())
            return outcome;
        var keys = lease.keys().stream().filter(key -> store.access().allows(Permission.READ, key));
        var shown = new Result.Leased(lease.id(), lease.ttlMillis(), lease.leftMillis(),
                keys.toList());
        return new Outcome.Applied(result instanceof Result.Replicated(var _, boolean everywhere)
                ? new Result.Replicated(shown, everywhere)
                : shown, at);
    }

    // Reads.

    private void read(int index, RemoteCall.OfRead call, Read read) {
        isWatch = read instanceof ChangesRead || read instanceof FeedRead.Next;
        var caller = new Reader(index);
        ListedHistory.beginFor(store, read, call.consistency(), timeoutOf(call),
                left -> store.read(read, call.consistency(), left, caller));
    }

    private final class Reader implements ReadCaller {
        private final int index;
        private final Access allowedBy = store.access();
        private boolean needsOwnRequest;

        Reader(int index) {
            this.index = index;
        }

        @Override
        public @Nullable Outcome refusal() {
            return needsOwnRequest || valueBytes >= REPLY_BYTES_MAX ? RemoteReply.LEFT_OUT : null;
        }

        /// A request has one reservation, and it must also hold the copy in the reply.
        @Override
        public boolean reserve(long bytes, Runnable reserved) {
            if (!isShared()) return exchange.memoryCheck().reserve(2 * bytes, reserved);
            needsOwnRequest = true;
            exchange.memoryCheck().loop().execute(reserved);
            return false;
        }

        @Override
        public void accept(Outcome outcome) {
            if (!store.access().equals(allowedBy))
                answer(index, NEW_PERMISSIONS);
            else if (exchange.memoryCheck().refusalOf(RemoteReply.bytesOf(outcome)) != null)
                answer(index, NO_MEMORY);
            else
                answer(index, outcome);
        }
    }

    // The reply.

    private void answer(int index, Outcome outcome) {
        var operation = calls.get(index) instanceof RemoteCall.OfRead
                ? RequestStatistics.Operation.READ
                : RequestStatistics.Operation.WRITE;
        if (!isWatch && !outcome.equals(RemoteReply.LEFT_OUT))
            port.requests().record(operation, endingOf(outcome), System.nanoTime() - beganNanos);
        long bytes = outcome.valueBytes();
        boolean fits = bytes == 0 || valueBytes < REPLY_BYTES_MAX;
        outcomes[index] = fits ? outcome : RemoteReply.LEFT_OUT;
        if (fits) valueBytes += bytes;
        if (--unanswered == 0)
            reply.accept(Arrays.asList(outcomes));
        else if (fits && bytes > 0) exchange.memoryCheck().held().accept(bytes);
    }

    private static RequestStatistics.Ending endingOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied _, Outcome.Accepted _, Outcome.Refused(Refusal.ConditionFailed _) ->
                RequestStatistics.Ending.OK;
            case Outcome.Refused _ -> outcome.equals(NumberedWrite.NOT_RUN)
                    ? RequestStatistics.Ending.OK
                    : RequestStatistics.Ending.REFUSED;
            case Outcome.NotLeader _, Outcome.Overloaded _ -> RequestStatistics.Ending.UNAVAILABLE;
            case Outcome.Unknown _ -> RequestStatistics.Ending.UNKNOWN;
        };
    }
}
