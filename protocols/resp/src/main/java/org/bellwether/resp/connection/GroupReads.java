package org.bellwether.resp.connection;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.redis.RedisCommands;
import org.bellwether.redis.stream.StreamWaits;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.store.RedisStore;
import org.bellwether.store.Wait;
import org.bellwether.store.WaitingCall;

/// The writes of a waiting `XREADGROUP`. Its wait itself writes nothing, and ends only by a new entry.
final class GroupReads {
    private static final long SEEN_NANOS = Duration.ofSeconds(1).toNanos();

    private final RespPortState server;
    private List<StoreCall> lastClaims = List.of();
    private long claimedNanos;

    GroupReads(RespPortState server) {
        this.server = server;
    }

    /// A consumer that asks is not idle. So this node claims no entry for it, which counts as asking,
    /// once a second at most.
    void showConsumerAlive(ReceivedRequest request, WaitingCall call) {
        var store = server.store();
        var claims = StreamWaits.emptyClaims(request.arguments(), call.awaitedKeys()).stream()
                .map(claim -> RedisCommands.call(claim, false)).toList();
        if (claims.equals(lastClaims) && request.startedNanos() - claimedNanos < SEEN_NANOS)
            return;
        lastClaims = claims;
        claimedNanos = request.startedNanos();
        for (var claim : claims) {
            store.write(new Command.InDatabase(call.database(), new Command.DefinedCall(claim)),
                    RespRequest.TIMEOUT, _ -> {
                    });
        }
    }

    /// Runs a read with `CLAIM`. Entries become idle without a write, so it tries the read, waits for at
    /// most a second, and begins again.
    Wait claimOrWait(ReceivedRequest request, WaitingCall call, Consumer<Outcome> done) {
        var claiming = new ClaimingRead(request.arguments(), call, done);
        claiming.read();
        return claiming;
    }

    private final class ClaimingRead implements Wait {
        private static final long ROUND_MILLIS = 1_000;

        private final RedisStore store = server.store();
        private final long beganNanos = server.nowNanos();
        private final Arguments arguments;
        private final WaitingCall call;
        private final Consumer<Outcome> done;
        private Wait round = Wait.ENDED;
        private boolean isEnded;

        ClaimingRead(Arguments arguments, WaitingCall call, Consumer<Outcome> done) {
            this.arguments = arguments;
            this.call = call;
            this.done = done;
        }

        void read() {
            store.write(call.asCommand(), RespRequest.TIMEOUT,
                    RespRequest.patient(outcome -> ifEmpty(outcome, this::await)));
        }

        private void await() {
            var words = StreamWaits.withTimeout(arguments,
                    Math.clamp(leftMillis(), 1, ROUND_MILLIS));
            round = store.await(new WaitingCall(call.database(),
                    RedisCommands.call(words, call.call().isResp3())), Consistency.LINEARIZABLE,
                    outcome -> ifEmpty(outcome, this::read));
        }

        private void ifEmpty(Outcome outcome, Runnable next) {
            if (outcome instanceof Outcome.Applied(Result.Absent _, var _) && !isEnded
                    && leftMillis() > 0)
                next.run();
            else
                done.accept(outcome);
        }

        private long leftMillis() {
            return call.timeout().isZero()
                    ? Long.MAX_VALUE
                    : call.timeout().minusNanos(server.nowNanos() - beganNanos).toMillis();
        }

        @Override
        public void end() {
            isEnded = true;
            round.end();
        }

        @Override
        public boolean isBlocked() {
            return round.isBlocked();
        }
    }
}
