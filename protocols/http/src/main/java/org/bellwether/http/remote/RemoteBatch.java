package org.bellwether.http.remote;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Command;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.WatchEvent;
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
            "the node has no memory for the reply");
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

    /// A large command first waits for memory, because it is decoded beside the body.
    void start() {
        long bytes = exchange.body().length();
        if (bytes > RemoteRequest.SHARED_BYTES_MAX
                && !exchange.memoryCheck().reserve(2 * bytes, this::start))
            return;
        for (int i = 0; i < calls.size(); i++) {
            switch (calls.get(i)) {
                case RemoteCall.OfRead read -> read(i, read);
                case RemoteCall.OfWrite write -> write(i, write);
            }
        }
    }

    private boolean isShared() {
        return calls.size() > 1;
    }

    private Duration timeoutOf(RemoteCall call) {
        return Duration
                .ofMillis(Math.clamp(call.timeoutMillis(), 0, store.limits().timeoutMillisMax()));
    }

    private void refuse(int index, IllegalArgumentException malformed) {
        answer(index, new Outcome.Refused(
                new Refusal.Malformed("the node refuses this call: " + malformed.getMessage())));
    }

    // Writes.

    private void write(int index, RemoteCall.OfWrite call) {
        Command command;
        try {
            command = offered.commandOf(call);
        } catch (IllegalArgumentException malformed) {
            refuse(index, malformed);
            return;
        }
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
        return new Outcome.Applied(new Result.Leased(lease.id(), lease.ttlMillis(),
                lease.leftMillis(), keys.toList()), at);
    }

    // Reads.

    private void read(int index, RemoteCall.OfRead call) {
        Read read;
        try {
            read = offered.readOf(call);
            if (isShared() && !RemoteRequest.mayShare(read))
                throw new IllegalArgumentException("it needs a request of its own");
        } catch (IllegalArgumentException malformed) {
            refuse(index, malformed);
            return;
        }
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
            else if (exchange.memoryCheck().refusalOf(bytesOf(outcome)) != null)
                answer(index, NO_MEMORY);
            else
                answer(index, outcome);
        }
    }

    private static long bytesOf(Outcome outcome) {
        return outcome instanceof Outcome.Applied(Result.Changes changes, var _)
                ? changes.events().stream().mapToLong(WatchEvent::size).sum()
                : outcome.valueBytes();
    }

    // The reply.

    private void answer(int index, Outcome outcome) {
        var operation = calls.get(index) instanceof RemoteCall.OfRead
                ? RequestStatistics.Operation.READ
                : RequestStatistics.Operation.WRITE;
        if (!outcome.equals(RemoteReply.LEFT_OUT))
            port.requests().record(operation, endingOf(outcome), System.nanoTime() - beganNanos);
        long bytes = outcome.valueBytes();
        boolean fits = bytes == 0 || valueBytes < REPLY_BYTES_MAX;
        outcomes[index] = fits ? outcome : RemoteReply.LEFT_OUT;
        if (fits) valueBytes += bytes;
        if (--unanswered == 0) reply.accept(Arrays.asList(outcomes));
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
