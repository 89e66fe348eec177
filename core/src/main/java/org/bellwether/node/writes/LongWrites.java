package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.api.Upload;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.node.parts.NodeParts;
import org.bellwether.node.parts.PendingCall;
import org.jspecify.annotations.Nullable;

/// Writes values above [Limits#valueBytesMax] as an [Upload]: one piece after the other, each a write of usual size, and then
/// the command that gives them to the key. Other writes go on in between.
///
/// Pieces change no key, so they are repeated after any failure, and a value survives a change of the leader. Only the last
/// command can have an unknown outcome.
public final class LongWrites {
    private static final int PIECE_BYTES_MAX = 512 * 1024;
    private static final int RUNNING_MAX = 2;
    private static final int WAITING_MAX = 1_024;
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final Outcome TIMEOUT = new Outcome.Overloaded(Busy.FULL,
            "the pieces of the value were not replicated in time");
    /// For checks alone.
    private static final UUID NO_ID = new UUID(0, 0);

    private final NodeParts parts;
    private final Limits limits;
    private final KeyValueStore store;
    private final Deque<LongWrite> waiting = new ArrayDeque<>();
    private final List<LongWrite> running = new ArrayList<>(RUNNING_MAX);

    /// @param store performs the commands of an upload
    public LongWrites(NodeParts parts, KeyValueStore store) {
        this.parts = parts;
        this.limits = parts.limits();
        this.store = store;
    }

    /// Whether the command has a long value, and the rules in effect can store one.
    public boolean accepts(Command command) {
        return limits.hasLongValue(command)
                && (parts.machine().version() >= Catalog.VERSION || parts.machine().isNew());
    }

    /// Returns null if an [accepted][#accepts] command is valid.
    public @Nullable Refusal refusal(Command command, Ack ack) {
        var refusal = limits.check(finish(NO_ID, command));
        return refusal == null ? ack.check(command) : refusal;
    }

    private static Command.Put putIn(Command command) {
        return (Command.Put) (command instanceof Command.InDatabase it ? it.command() : command);
    }

    private static Upload.Finish finish(UUID id, Command command) {
        var put = putIn(command);
        return new Upload.Finish(id, put.value().length(),
                command instanceof Command.InDatabase it ? it.database() : 0, new Command.Put(
                        put.key(), Bytes.EMPTY, put.condition(), put.expiry(), put.givesBack()));
    }

    public void add(Command command, Ack ack, long deadlineNanos, Consumer<? super Outcome> reply) {
        if (waiting.size() == WAITING_MAX) {
            reply.accept(new Outcome.Overloaded(Busy.FULL, WAITING_MAX + " long values are waiting"));
            return;
        }
        // The leader alone cannot know that the pieces are still there.
        waiting.addLast(
                new LongWrite(command, ack == Ack.LEADER ? Ack.QUORUM : ack, deadlineNanos, reply));
        startWaiting();
    }

    private void startWaiting() {
        while (running.size() < RUNNING_MAX && !waiting.isEmpty()) {
            var next = waiting.removeFirst();
            running.add(next);
            parts.loop().execute(next::sendNext);
        }
    }

    public void onHeartbeat(long nowNanos) {
        if (waiting.isEmpty()) return;
        var overdue = new ArrayList<LongWrite>(0);
        waiting.removeIf(write -> write.isOverdue(nowNanos) && overdue.add(write));
        PendingCall.answerAll(overdue, TIMEOUT);
    }

    /// Called after the commands that are under way have got their outcomes.
    public void close(Outcome outcome) {
        var all = new ArrayList<>(running);
        all.addAll(waiting);
        waiting.clear();
        PendingCall.answerAll(all, outcome);
    }

    private long randomBits() {
        return (long) parts.random().nextInt(Integer.MAX_VALUE) << Integer.SIZE
                | parts.random().nextInt(Integer.MAX_VALUE);
    }

    private final class LongWrite extends PendingCall {
        private final Bytes value;
        private final Upload.Finish finish;
        private final Ack ack;
        /// Bytes that the cluster has stored.
        private int stored;
        private Outcome whyLate = TIMEOUT;

        LongWrite(Command command, Ack ack, long deadlineNanos, Consumer<? super Outcome> reply) {
            super(deadlineNanos, reply);
            this.value = putIn(command).value();
            this.finish = finish(new UUID(randomBits(), randomBits()), command);
            this.ack = ack;
        }

        void sendNext() {
            if (isAnswered()) return;
            var timeLeft = Duration.ofNanos(deadlineNanos - parts.loop().nanoTime());
            if (!timeLeft.isPositive()) {
                answer(whyLate);
            } else if (stored == value.length()) {
                store.write(finish, ack, timeLeft, this::finished);
            } else {
                int end = Math.min(value.length(),
                        stored + Math.min(PIECE_BYTES_MAX, limits.valueBytesMax()));
                var content = Bytes.wrap(Arrays.copyOfRange(value.array(), stored, end));
                store.write(new Upload.Piece(finish.id(), stored, content), timeLeft,
                        outcome -> pieceAnswered(end, outcome));
            }
        }

        private void pieceAnswered(int end, Outcome outcome) {
            whyLate = outcome.isSafeToRetry() ? outcome : TIMEOUT;
            if (outcome instanceof Outcome.Applied) {
                stored = end;
                sendNext();
            } else if (outcome instanceof Outcome.Refused) {
                finished(outcome);
            } else if (outcome instanceof Outcome.Overloaded it && it.cause() == Busy.NOT_READY) {
                answer(outcome);
            } else {
                parts.loop().schedule(RETRY, this::sendNext);
            }
        }

        private void finished(Outcome outcome) {
            if (outcome instanceof Outcome.Refused(var why) && why.equals(Upload.INCOMPLETE)) {
                stored = 0;
                sendNext();
            } else {
                answer(outcome);
            }
        }

        @Override
        public void answered() {
            running.remove(this);
            startWaiting();
        }
    }
}
