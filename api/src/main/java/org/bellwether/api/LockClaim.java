package org.bellwether.api;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.bellwether.api.LockSteps.Holder;
import org.jspecify.annotations.Nullable;

/// The claim of one lease to a lock.
///
/// etcd's clients queue for a lock with the keys `NAME/LEASE`, of which the oldest wins. This claim
/// takes a *place* in that queue, so that it excludes them. Once it is the oldest, it also creates the
/// key `NAME`, which shows the holder to readers, and excludes the clients of release 0.7.0.
///
/// A key counts as a place only if it is named after its own lease, so other keys under `NAME/` do
/// not block the claim. A user that may not use the keys under `NAME/` competes only for the key `NAME`,
/// and so does a claim whose place would be too long for a key.
final class LockClaim {
    private final LockSteps steps;
    private final long lease;
    /// Set before the lock is taken. From then on, the thread that renews the lease reads it.
    private volatile @Nullable Holder place;
    private volatile boolean mayQueue;
    /// The older places that may still exist, the oldest first; null until they are read.
    private @Nullable List<Holder> older;

    LockClaim(LockSteps steps, long lease) {
        this.steps = steps;
        this.lease = lease;
        this.mayQueue = placeOf(lease).length() <= Limits.DEFAULT.keyBytesMax();
    }

    /// Returns the key to wait for, or the key of the lock with this claim's lease. It can be
    /// repeated after a failure.
    Holder advance() {
        if (older == null) older = mayQueue ? enterQueue() : List.of();
        // Each claim waits for its neighbour, so a release wakes only one.
        for (; !older.isEmpty(); older.removeLast()) {
            var neighbour = stillThere(older.getLast());
            if (neighbour != null) return neighbour;
        }
        return steps.take(steps.name(), lease);
    }

    /// Returns the older places.
    private List<Holder> enterQueue() {
        try {
            var own = place;
            if (own == null) own = steps.take(placeOf(lease), lease);
            place = own;
            return placesBefore(own);
        } catch (RuntimeException failed) {
            if (!steps.isForbidden(failed)) throw failed;
            mayQueue = false;
            return List.of();
        }
    }

    /// Whether the place was deleted. Without it, a client of etcd could get the lock.
    boolean hasLostPlace() {
        var own = place;
        return mayQueue && (own == null || stillThere(own) == null);
    }

    /// Whether both keys of the lock still belong to this claim.
    boolean holdsLock() {
        var holder = steps.holder(steps.name());
        return holder != null && holder.lease() == lease && !hasLostPlace();
    }

    private @Nullable Holder stillThere(Holder known) {
        var now = steps.holder(known.key());
        return now != null && now.created().equals(known.created()) ? now : null;
    }

    /// The pages need no common revision, because every later place is younger than the own one.
    private List<Holder> placesBefore(Holder own) {
        var found = new ArrayList<Holder>();
        // A lease is written as a signed hexadecimal number.
        for (var range = new KeyRange(under(steps.name(), "-"), under(steps.name(), "g"));;) {
            var page = steps.page(range);
            for (var each : page.keys()) {
                if (each.lease() != Traits.NO_LEASE && each.key().equals(placeOf(each.lease()))
                        && each.created().compareTo(own.created()) < 0)
                    found.add(each);
            }
            if (!page.hasMore()) break;
            range = new KeyRange(KeyRange.after(page.keys().getLast().key()), range.to());
        }
        found.sort(Comparator.comparing(Holder::created));
        return found;
    }

    private Bytes placeOf(long anyLease) {
        return LockSteps.placeOf(steps.name(), anyLease);
    }

    static Bytes under(Bytes name, String suffix) {
        var rest = Bytes.utf8("/" + suffix).array();
        return Bytes.wrap(ByteBuffer.allocate(name.length() + rest.length).put(name.array())
                .put(rest).array());
    }
}
