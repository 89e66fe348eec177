package org.bellwether.archive.backups;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.bellwether.archive.backups.format.ArchiveListing;
import org.bellwether.archive.backups.format.ArchiveObject;
import org.bellwether.archive.backups.format.ClusterArchive;
import org.bellwether.archive.backups.format.ClusterArchive.Defect;
import org.bellwether.archive.backups.format.DamagedObjectException;
import org.bellwether.archive.backups.format.WrongKeyException;
import org.bellwether.storage.TableFormat;

/// Chooses the objects that restore a moment, and avoids those that turn out to be unreadable. If no
/// chain arrives at the moment, it names the last point in time that works.
final class RestorePlanner {
    /// Each can cost another attempt at the restore.
    private static final int UNREADABLE_MAX = 1000;

    private final ClusterArchive archive;
    private final ArchiveListing all;
    private final long atMillis;
    /// The defects of unreadable objects, by their names.
    private final SequencedMap<String, Defect> defects = new LinkedHashMap<>();
    private final Set<ArchiveObject> intact = new HashSet<>();

    /// @param head of the backup with which the chain begins
    record Plan(ArchiveListing.Chain chain, TableFormat.Head head) {}

    /// @param atMillis or [ArchiveListing#NEWEST]
    RestorePlanner(ClusterArchive archive, long atMillis) throws IOException {
        this.archive = archive;
        this.all = archive.list();
        this.atMillis = atMillis;
    }

    /// @throws IOException with a message for the operator, if the moment cannot be restored
    Plan plan() throws IOException {
        while (true) {
            var chain = usable().chainFor(atMillis);
            if (chain == null) throw new IOException(explainFailure());
            try {
                return new Plan(chain, archive.headOf(chain.base()));
            } catch (DamagedObjectException | WrongKeyException unreadable) {
                avoid(chain.base(), Defect.of(unreadable));
            }
        }
    }

    private ArchiveListing usable() {
        return all.forRestore(defects.keySet());
    }

    /// Records that a restore has read the whole object.
    void markIntact(ArchiveObject object) {
        intact.add(object);
    }

    /// Reads an object unless it is known to be intact. Later plans avoid it if it is not.
    boolean verify(ArchiveObject object) throws IOException {
        var defect = intact.contains(object) ? null : archive.defectOf(object);
        if (defect == null)
            markIntact(object);
        else
            avoid(object, defect);
        return defect == null;
    }

    private void avoid(ArchiveObject object, Defect defect) throws IOException {
        defects.put(object.name(), defect);
        if (defects.size() >= UNREADABLE_MAX)
            throw new IOException(defects.size() + " objects are unreadable: " + defect.message());
    }

    List<String> defects() {
        return defects.values().stream().map(Defect::message).toList();
    }

    private String explainFailure() throws IOException {
        var listing = usable();
        var closest = listing.chainTowards(atMillis);
        if (!defects.isEmpty()) return explain(defects.firstEntry().getValue());
        if (listing.newest() == null)
            return "the cluster has no full backup there, so nothing can be restored";
        if (closest != null && atMillis == ArchiveListing.NEWEST) {
            return "the backups extend to %s, but the log after entry %d is missing"
                    .formatted(Instant.ofEpochMilli(all.end().millis()), closest.lastIndex())
                    + "\n" + advice();
        }
        var message = "the backups do not cover " + Instant.ofEpochMilli(atMillis) + "; they cover "
                + listing.spans().stream().map(Object::toString).collect(Collectors.joining(", "));
        if (closest == null) return message;
        return message + (closest.lastIndex() < all.end().index()
                ? "\n" + advice()
                : ". Omit --at for the latest");
    }

    /// The right key comes before the advice of an earlier time, which gives up writes.
    private String explain(Defect defect) throws IOException {
        if (!defect.needsOtherKey()) return defect.message() + "\n" + advice();
        return defect.message() + "\nrestore with the --key-file of that time, "
                + RestorePoint.NO_KEY_ADVICE + "\nif you cannot: " + advice();
    }

    /// Reads all objects of the time that it names, so that the operator's next command succeeds.
    private String advice() throws IOException {
        var chain = usable().chainTowards(atMillis);
        while (chain != null && !verifyAll(chain))
            chain = usable().chainTowards(atMillis);
        if (chain == null) return "no earlier point in time can be restored";
        return "to restore the last point in time that works, without the writes after it,"
                + " repeat the command with --at "
                + Instant.ofEpochMilli(Math.min(atMillis, chain.untilMillis()));
    }

    private boolean verifyAll(ArchiveListing.Chain chain) throws IOException {
        for (var object : chain.objects()) {
            if (!verify(object)) return false;
        }
        return true;
    }
}
