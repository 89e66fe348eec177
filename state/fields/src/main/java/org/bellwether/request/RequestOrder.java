package org.bellwether.request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Sequence;
import org.bellwether.api.StoreRequest;
import org.bellwether.request.OrderedRequest.Kind;
import org.jspecify.annotations.Nullable;

/// Decides which requests of one connection run together, so that they share commits and still take
/// effect in their order (ADR 35).
///
/// One *group* runs at a time, and ends with its last reply. Reads join running reads, and writes
/// join running writes. Anything else waits for the end of the group. If the waiting requests
/// cannot all run beside each other then, they go to the leader as one [Sequence]. Nothing joins a
/// sequence, because the leader may stop it early, and a failover may repeat it.
///
/// A published message stays out of the log, and leaves at the turn of its reply. Only if a later
/// request may publish through the log, it must take that way too, or it would be overtaken.
///
/// Used on the event loop only. Not final: a test overrides a method to plant a bug, which the
/// simulation must find.
public class RequestOrder {
    private static final int STEPS_MIN = 8;
    private static final int REPLY_BYTES_MIN = 64 * 1024;
    private static final Outcome CANCELLED = new Outcome.Overloaded(Outcome.Busy.FULL,
            "the connection closed");
    private static final Outcome READ_LOST = new Outcome.Overloaded(Outcome.Busy.NO_LEADER,
            "no leader confirmed the read in time");

    private final Host host;
    private final Deque<OrderedRequest> waiting = new ArrayDeque<>(1);
    /// The requests of the group whose replies are not written yet.
    private int running;
    private Kind group = Kind.READ;
    private boolean groupHasMessage;
    /// So many of the first waiting requests have come back from a sequence, and join no other.
    private int returned;
    /// The outcome of the writes among those; null if they start by themselves.
    private @Nullable Outcome failure;
    private boolean isCancelled;
    /// Shrinks when the leader stops early, so that a pipeline is not sent again for each step.
    private int stepsMax = Sequence.STEPS_MAX;
    /// Follows the size of the replies, because the node reserves this much for each sequence.
    private int replyBytesMax = REPLY_BYTES_MIN;

    /// The connection.
    public interface Host {
        /// Whether back-pressure lets a request of this kind start.
        ///
        /// @param isFirst whether it begins a group
        boolean hasRoomFor(Kind kind, boolean isFirst);

        boolean allowsSequences();

        /// Passes a sequence to the store, and calls [#advance] some time after `done`.
        void send(Sequence sequence, Consumer<Outcome> done);
    }

    /// A request of a sequence.
    ///
    /// @param step null for a message that stays out of the log
    private record Member(OrderedRequest request, @Nullable StoreRequest step) {}

    public RequestOrder(Host host) {
        this.host = host;
    }

    /// Adds the next request. Unless it is local, it waits for [#advance], so that all that has
    /// arrived together can run together.
    public void add(OrderedRequest request) {
        waiting.addLast(request);
        if (waiting.size() == 1 && request.isLocal()) advance();
    }

    /// Called for each request, in their order, when its reply is written or dropped.
    public void onReplied() {
        if (--running < 0) throw new IllegalStateException("a reply to a request that waits");
    }

    /// Starts what may start. Called at the end of a turn, and after replies.
    public void advance() {
        while (!waiting.isEmpty()) {
            var next = waiting.getFirst();
            if (isCancelled) {
                take().accept(CANCELLED);
            } else if ((running > 0 && !joinsGroup(next))
                    || !host.hasRoomFor(next.kind(), running == 0)) {
                return;
            } else if (running > 0 || !sendSequence()) {
                startFirst();
            }
        }
    }

    /// Fails the requests that have not started, and all that a sequence returns later.
    public void cancel() {
        isCancelled = true;
        advance();
    }

    /// Whether the request may start beside the running ones. Hook for a planted bug.
    protected boolean joinsGroup(OrderedRequest next) {
        return joins(group, groupHasMessage, next);
    }

    private static boolean joins(Kind group, boolean hasMessage, OrderedRequest next) {
        if (group == Kind.EXCLUSIVE || (hasMessage && next.mayPublish())) return false;
        return next.kind() == group || next.kind() == Kind.MESSAGE;
    }

    private OrderedRequest take() {
        running++;
        return waiting.removeFirst();
    }

    private void startFirst() {
        var next = take();
        if (running == 1) {
            group = next.kind();
            groupHasMessage = false;
        }
        groupHasMessage |= next.kind() == Kind.MESSAGE;
        var failed = returned > 0 && next.kind() != Kind.READ && !next.isLocal() ? failure : null;
        if (returned > 0) returned--;
        if (failed == null)
            next.start();
        else
            next.accept(failed);
    }

    // Sequences.

    /// Begins a group with a sequence, and returns false instead if that would gain nothing.
    private boolean sendSequence() {
        if (waiting.size() == 1 || returned > 0 || waiting.getFirst().isLocal()) return false;
        int together = countJoining();
        if (together == waiting.size() || !host.allowsSequences()) return false;
        int count = countFitting();
        if (count <= together) return false;
        var members = takeMembers(count);
        var steps = new ArrayList<StoreRequest>(count);
        for (var member : members)
            if (member.step != null) steps.add(member.step);
        group = Kind.EXCLUSIVE;
        host.send(new Sequence(steps, replyBytesMax), outcome -> onOutcome(members, outcome));
        return true;
    }

    /// Returns how many of the first waiting requests could be one group without a sequence.
    private int countJoining() {
        var first = waiting.getFirst().kind();
        boolean hasMessage = false;
        int count = 0;
        for (var next : waiting) {
            if (count > 0 && !joins(first, hasMessage, next)) break;
            hasMessage |= next.kind() == Kind.MESSAGE;
            count++;
        }
        return count;
    }

    /// Returns how many of the first waiting requests fit into a sequence.
    private int countFitting() {
        long bytes = 0;
        int count = 0;
        for (var next : waiting) {
            bytes += next.sequenceBytes();
            if (count == stepsMax || bytes > Sequence.BYTES_MAX) break;
            count++;
        }
        return count;
    }

    private List<Member> takeMembers(int count) {
        var requests = new OrderedRequest[count];
        int lastPublisher = -1;
        for (int i = 0; i < count; i++) {
            requests[i] = take();
            if (requests[i].mayPublish()) lastPublisher = i;
        }
        var members = new ArrayList<Member>(count);
        for (int i = 0; i < count; i++) {
            boolean isSent = requests[i].kind() != Kind.MESSAGE || i < lastPublisher;
            members.add(new Member(requests[i], isSent ? requests[i].joinSequence() : null));
        }
        return members;
    }

    private void onOutcome(List<Member> members, Outcome outcome) {
        failure = null;
        int done = 0;
        if (outcome instanceof Outcome.Applied(Result.Performed performed, var _)) {
            done = answer(members, performed.outcomes());
            returned = performed.declinesNext() ? 1 : 0;
            adaptLimits(performed, done, done == members.size());
        } else if (outcome instanceof Outcome.Unknown) {
            done = answer(members, outcomesInDoubt(members, outcome));
        } else {
            // No step has run. A refusal, as for a full disk, may not apply to each write.
            returned = members.size();
            if (!(outcome instanceof Outcome.Refused)) failure = outcome;
        }
        running -= members.size() - done;
        for (var member : members.subList(done, members.size()).reversed())
            waiting.addFirst(member.request);
        if (isCancelled) advance();
    }

    /// Passes these outcomes to the first members, and returns how many members are done.
    private static int answer(List<Member> members, List<Outcome> outcomes) {
        var next = outcomes.iterator();
        int done = 0;
        for (var member : members) {
            if (member.step == null)
                member.request.start();
            else if (next.hasNext())
                member.request.accept(next.next());
            else
                break;
            done++;
        }
        return done;
    }

    /// Returns the outcomes up to the last write. A read before that must not run again, because it
    /// could see the write.
    private static List<Outcome> outcomesInDoubt(List<Member> members, Outcome unknown) {
        var outcomes = new ArrayList<Outcome>(members.size());
        for (var member : members)
            if (member.step != null)
                outcomes.add(member.step instanceof Read ? READ_LOST : unknown);
        return outcomes.subList(0, outcomes.lastIndexOf(unknown) + 1);
    }

    private void adaptLimits(Result.Performed performed, int done, boolean isComplete) {
        stepsMax = Math.clamp(isComplete ? 4L * stepsMax : 4L * done, STEPS_MIN,
                Sequence.STEPS_MAX);
        long wanted = isComplete
                ? Math.max(2 * performed.valueBytes(), replyBytesMax - replyBytesMax / 16)
                : 4L * replyBytesMax;
        replyBytesMax = Math.clamp(wanted, REPLY_BYTES_MIN, Sequence.REPLY_BYTES_MAX);
    }
}
