package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.transport.PeerMessage.Forward;

/// Writes that wait for the end of their loop turn, or for a leader. None of them is appended or forwarded yet, so
/// a caller that gets an error knows that nothing happened.
public final class Inbox {
    private final Limits limits;
    private List<PendingWrite> writes = new ArrayList<>();
    /// Writes that a former leader refused. They come before all others.
    private List<PendingWrite> refused = new ArrayList<>();
    private long bytes;
    /// The part of `bytes` in writes that exceed an entry.
    private long largeBytes;
    private int membershipChanges;

    Inbox(Limits limits) {
        this.limits = limits;
    }

    boolean isEmpty() {
        return writes.isEmpty() && refused.isEmpty();
    }

    public int size() {
        return refused.size() + writes.size();
    }

    long bytes() {
        return bytes;
    }

    void add(PendingWrite write) {
        int size = size();
        if (size >= limits.inboxCommandsMax() || !fits(write)) {
            write.answer(new Outcome.Overloaded(Busy.FULL,
                    size + " writes of " + bytes + " bytes are waiting"));
            return;
        }
        enqueue(write);
    }

    /// Large writes have a limit of their own, so that one of them leaves room for the usual ones.
    /// It holds one of this node's clients and one of another node at least.
    private boolean fits(PendingWrite write) {
        return largeBytesOf(write) == 0
                ? bytes - largeBytes + write.command.bytes <= limits.inboxBytesMax()
                : largeBytes < Math.max(limits.inboxBytesMax(), 2 * Limits.WRITE_BYTES_MIN);
    }

    private long largeBytesOf(PendingWrite write) {
        return write.command.bytes > limits.entryBytesMax() ? write.command.bytes : 0;
    }

    private void enqueue(PendingWrite write) {
        (write.refusedForwardId > 0 && writes.isEmpty() ? refused : writes).add(write);
        count(write);
    }

    private void count(PendingWrite write) {
        if (write.command.change != null) membershipChanges++;
        largeBytes += largeBytesOf(write);
        bytes += write.command.bytes;
    }

    /// Takes the first writes, in their order.
    ///
    /// @param bytesMax limit for all of them together; the first one may exceed it
    List<PendingWrite> take(int countMax, long bytesMax) {
        if (bytes <= bytesMax && size() <= countMax) return takeAll();
        var taken = new ArrayList<PendingWrite>();
        long takenBytes = 0;
        boolean isFull = false;
        for (var write : takeAll()) {
            takenBytes += write.command.bytes;
            isFull |= !taken.isEmpty() && (taken.size() >= countMax || takenBytes > bytesMax);
            if (isFull) {
                enqueue(write);
            } else {
                taken.add(write);
            }
        }
        return taken;
    }

    List<PendingWrite> takeAll() {
        var all = writes;
        writes = new ArrayList<>();
        if (!refused.isEmpty()) {
            refused.addAll(all);
            all = refused;
            refused = new ArrayList<>();
        }
        bytes = 0;
        largeBytes = 0;
        membershipChanges = 0;
        return all;
    }

    List<PendingWrite> takeMembershipChanges() {
        return membershipChanges == 0 ? List.of() : take(write -> write.command.change != null);
    }

    /// Takes each [Command.StopProgram], which must not wait behind the program.
    List<PendingWrite> takeStops() {
        Predicate<PendingWrite> stops = write -> write.command.change instanceof Command.StopProgram;
        return membershipChanges > 0 && writes.stream().anyMatch(stops) ? take(stops) : List.of();
    }

    /// Takes the writes before the first one that does not fit.
    public List<PendingWrite> takeWhile(Predicate<PendingWrite> fits) {
        int count = 0;
        while (count < refused.size() && fits.test(refused.get(count)))
            count++;
        int ofRefused = count;
        if (count == refused.size()) {
            while (count < size() && fits.test(writes.get(count - ofRefused)))
                count++;
        }
        if (count == size()) return takeAll();
        var taken = new ArrayList<PendingWrite>(count);
        move(refused.subList(0, ofRefused), taken);
        move(writes.subList(0, count - ofRefused), taken);
        return taken;
    }

    private void move(List<PendingWrite> first, List<PendingWrite> taken) {
        taken.addAll(first);
        for (var write : first) {
            if (write.command.change != null) membershipChanges--;
            bytes -= write.command.bytes;
            largeBytes -= largeBytesOf(write);
        }
        first.clear();
    }

    /// Takes the writes that other nodes forwarded, before the first one that does not fit.
    public List<PendingWrite> takeForwardedWhile(Predicate<PendingWrite> fits) {
        return take(write -> write.hops > 0 && fits.test(write));
    }

    private List<PendingWrite> take(Predicate<PendingWrite> which) {
        var taken = new ArrayList<PendingWrite>();
        for (var write : takeAll()) {
            if (which.test(write)) {
                taken.add(write);
            } else {
                enqueue(write);
            }
        }
        return taken;
    }

    /// Takes back writes that were the first ones here.
    void putFirst(Collection<PendingWrite> first) {
        if (first.isEmpty()) return;
        var all = new ArrayList<>(first);
        all.addAll(takeAll());
        // Refused writes stay together, so that those refused next are put behind them.
        for (var write : all) {
            (write.refusedForwardId > 0 ? refused : writes).add(write);
            count(write);
        }
    }

    /// Takes back writes of one forward that a leader refused. The inbox limit does not apply, because the number of
    /// forwarded writes is limited too.
    void putBack(List<PendingWrite> ofForward) {
        if (ofForward.isEmpty()) return;
        int at = refused.size();
        while (at > 0
                && refused.get(at - 1).refusedForwardId > ofForward.getFirst().refusedForwardId)
            at--;
        refused.addAll(at, ofForward);
        ofForward.forEach(this::count);
    }

    /// Refuses the writes that were sent to the leader of an earlier term. The nodes that forwarded them know their
    /// order and send them again.
    void refuseForwarded() {
        PendingCall.answerAll(take(write -> Forward.nameTerm(write.hops)),
                new Outcome.NotLeader(null));
    }

    void answerAll(Outcome outcome) {
        PendingCall.answerAll(takeAll(), outcome);
    }

    void postpone(long nanos) {
        PendingCall.postpone(refused, nanos);
        PendingCall.postpone(writes, nanos);
    }

    boolean hasOverdue(long nowNanos) {
        return hasOverdue(refused, nowNanos) || hasOverdue(writes, nowNanos);
    }

    void expire(long nowNanos, Outcome outcome) {
        PendingCall.answerAll(take(write -> write.isOverdue(nowNanos)), outcome);
    }

    private static boolean hasOverdue(List<PendingWrite> writes, long nowNanos) {
        for (var write : writes) {
            if (write.isOverdue(nowNanos)) return true;
        }
        return false;
    }
}
