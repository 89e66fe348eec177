package org.bellwether.etcd.importing;

import com.google.protobuf.ByteString;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bellwether.archive.importing.ImportException;
import org.bellwether.archive.importing.ImportReporter;
import org.bellwether.archive.importing.ImportState;
import org.bellwether.etcd.admin.ImportService;
import org.bellwether.etcd.proto.AlarmRequest;
import org.bellwether.etcd.proto.AlarmResponse;
import org.bellwether.etcd.proto.Header;
import org.bellwether.etcd.proto.ImportRequest;
import org.bellwether.etcd.proto.ImportResponse;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.LeaseListResponse;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// Copies a running etcd into a cluster, and follows it. Keys keep their revisions, versions and leases.
///
/// One pass over both sides, which writes what differs, is the first copy, the way to go on after the
/// source has compacted changes, and the comparison before the switch.
public final class EtcdImport {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(500);
    /// Before the switch, a side that fails for so long ends the attempt.
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /// A watch that stays behind for so long without an event is opened again.
    private static final int SILENT_POLLS_MAX = 10;
    private static final int RESPONSES_PER_WRITE_MAX = 1_000;

    private final GatewayClient source;
    private final GatewayClient cluster;
    private final String url;
    private final ImportReporter reporter;
    private final AdoptionWriter writer;

    private interface Task {
        void run() throws InterruptedException;
    }

    /// @param url of the source, without a password
    public EtcdImport(GatewayClient source, GatewayClient cluster, String url,
            ImportReporter reporter) {
        this.source = source;
        this.cluster = cluster;
        this.url = url;
        this.reporter = reporter;
        this.writer = new AdoptionWriter(source, cluster, url);
    }

    /// Returns the state of a cluster; null if it imports nothing.
    public static @Nullable ImportState stateOf(GatewayClient cluster) {
        var note = reported(() -> AdoptionWriter.noteOf(cluster));
        return note.isEmpty() ? null : ImportState.parse(note);
    }

    /// Ends the import of a cluster, whose keys stay as they are.
    ///
    /// @return whether there was one
    public static boolean cancel(GatewayClient cluster) {
        return reported(() -> {
            var note = AdoptionWriter.noteOf(cluster);
            if (note.isEmpty()) return false;
            cluster.call(ImportService.APPLY,
                    ImportRequest.newBuilder().setExpectedNote(note).build(),
                    ImportResponse.getDefaultInstance());
            return true;
        });
    }

    private static <T> T reported(Supplier<T> task) {
        try {
            return task.get();
        } catch (UncheckedIOException broken) {
            throw new ImportException(ImportException.Kind.UNAVAILABLE,
                    String.valueOf(broken.getMessage()));
        } catch (GatewayClient.Declined | RpcError refused) {
            throw ImportException.refused(String.valueOf(refused.getMessage()));
        }
    }

    /// Copies and follows until another process takes over.
    ///
    /// @param replaces whether the strings that the cluster has may be deleted
    public void follow(boolean replaces) {
        reported(() -> {
            var note = AdoptionWriter.noteOf(cluster);
            long revision = revisionOf(source);
            if (!note.isEmpty() && !ImportState.parse(note).source().equals(url) && !replaces) {
                throw ImportException.refused("the cluster imports from another source; see `bell"
                        + " import status`, or begin again with --flush");
            }
            if (note.isEmpty() && !replaces && new KeyCursor(cluster, 0).peek() != null)
                throw ImportException.refused("the cluster has keys; --flush deletes them");
            writer.takeOver(note);
            if (replaces || writer.position() > revision) writer.reach(0);
            return null;
        });
        persist(null, () -> {
            if (writer.position() == 0) reporter.say("copied " + reconcile() + " keys");
            reporter.say("the cluster follows " + url + "; `bell import finish` switches over");
            followUpTo(Long.MAX_VALUE);
        });
    }

    /// Takes over, compares both sides, catches up, and ends the import.
    ///
    /// @param fences whether to raise the source's alarm NOSPACE, under which it refuses puts and new leases
    public void finish(boolean fences) {
        reported(() -> {
            var note = AdoptionWriter.noteOf(cluster);
            if (AdoptionWriter.positionIn(note) == 0) {
                throw ImportException.refused("the first copy is not complete; wait until `bell"
                        + " import` says that the cluster follows the source");
            }
            revisionOf(source);
            writer.takeOver(note);
            return null;
        });
        persist(PATIENCE, () -> {
            followUpTo(revisionOf(source));
            reporter.say("compared all keys; " + reconcile() + " had changed meanwhile");
            copyLeases();
        });
        boolean hasEnded = false;
        try {
            persist(PATIENCE, () -> {
                if (fences) raiseAlarm();
                copyLeases();
                followUpTo(revisionOf(source));
                writer.end();
            });
            hasEnded = true;
        } catch (ImportException failed) {
            // The answer to the last write may have been lost.
            hasEnded = writer.hasTriedToEnd() && stateOf(cluster) == null;
            if (!hasEnded) throw failed;
        } finally {
            if (fences && !hasEnded)
                reporter.say(
                        "if the import is unfinished, `etcdctl alarm disarm` lets the source go on");
        }
        reporter.say(
                "the cluster has revision " + writer.position() + " of the source, and takes writes"
                        + (fences ? "; the source refuses puts until `etcdctl alarm disarm`" : ""));
    }

    /// Repeats a task after a broken connection, from the position that the cluster has.
    ///
    /// @param patience null to try for ever
    private void persist(@Nullable Duration patience, Task task) {
        reported(() -> {
            long failingSince = 0;
            long writes = 0;
            for (boolean isFirst = true;; isFirst = false) {
                try {
                    if (!isFirst) {
                        Thread.sleep(RETRY);
                        writer.resume();
                    }
                    task.run();
                    return null;
                } catch (UncheckedIOException broken) {
                    if (isFirst || writer.writes() != writes) failingSince = System.nanoTime();
                    writes = writer.writes();
                    if (patience != null && System.nanoTime() - failingSince > patience.toNanos())
                        throw broken;
                    reporter.progress("trying again: " + broken.getMessage());
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw new GatewayClient.Declined("interrupted");
                }
            }
        });
    }

    private static Header headerOf(GatewayClient client) {
        return client.call("kv/range", RangeRequest.newBuilder().setKey(EtcdTerms.NO_END).build(),
                RangeResponse.getDefaultInstance()).getHeader();
    }

    private static long revisionOf(GatewayClient client) {
        return headerOf(client).getRevision();
    }

    /// Makes the cluster equal to the source's newest revision.
    ///
    /// @return the number of keys that differed
    private long reconcile() {
        long differing = 0;
        while (true) {
            long revision = revisionOf(source);
            writer.reach(0);
            try {
                differing += writeDifferences(revision);
                writer.reach(revision);
                return differing;
            } catch (GatewayClient.Declined refused) {
                if (!refused.is(RpcError.Known.COMPACTED)) throw refused;
            }
        }
    }

    private long writeDifferences(long revision) {
        var theirs = new KeyCursor(source, revision);
        var ours = new KeyCursor(cluster, 0);
        long differing = 0;
        for (long seen = 0;;) {
            var wanted = theirs.peek();
            var present = ours.peek();
            if (wanted == null && present == null) return differing;
            int order = wanted == null || present == null
                    ? wanted == null ? 1 : -1
                    : ByteString.unsignedLexicographicalComparator().compare(wanted.getKey(),
                            present.getKey());
            if (!Objects.equals(wanted, present)) {
                differing++;
                writer.add(wanted != null && order <= 0
                        ? KeyValueEvent.newBuilder().setKv(wanted).build()
                        : deletionOf(Objects.requireNonNull(present)), revision);
            }
            if (order >= 0) ours.skip();
            if (order > 0) continue;
            theirs.skip();
            if (++seen % 1_000 == 0)
                reporter.progress("%,d of %,d keys".formatted(seen, theirs.total()));
        }
    }

    private static KeyValueEvent deletionOf(KeyValue key) {
        return KeyValueEvent.newBuilder().setType(KeyValueEvent.Kind.DELETE)
                .setKv(KeyValue.newBuilder().setKey(key.getKey())).build();
    }

    /// Each revision of an etcd has an event, so the last event tells how far the cluster is.
    private void followUpTo(long revision) throws InterruptedException {
        while (writer.position() < revision) {
            // Renews the login, which a watch cannot.
            revisionOf(source);
            try (var watch = new SourceWatch(source, writer.position())) {
                if (!copyChanges(watch, revision)) reconcile();
            }
        }
    }

    /// @return false if the source has compacted the next changes
    private boolean copyChanges(SourceWatch watch, long revision) throws InterruptedException {
        for (int silent = 0; writer.position() < revision;) {
            long last = writer.position();
            var response = watch.next(POLL);
            for (int i = 0; response != null; i++) {
                if (response.getCompactRevision() > 0) return false;
                for (var event : response.getEventsList()) {
                    last = event.getKv().getModRevision();
                    writer.add(event, last);
                }
                response = i < RESPONSES_PER_WRITE_MAX ? watch.next(Duration.ZERO) : null;
            }
            if (last > writer.position()) {
                writer.reach(last);
                silent = 0;
            } else {
                writer.requireOwnership();
                silent = revisionOf(source) > last ? silent + 1 : 0;
                if (silent == SILENT_POLLS_MAX) return false;
            }
            reporter.progress("at revision " + last + " of the source");
        }
        return true;
    }

    /// Leases without keys have no events, and neither has the end of one.
    private void copyLeases() {
        var theirs = leasesOf(source);
        for (long id : theirs) {
            writer.grant(id);
            writer.flushIfFull();
        }
        for (long id : leasesOf(cluster)) {
            if (!theirs.contains(id)) writer.endLease(id);
            writer.flushIfFull();
        }
        writer.reach(writer.position());
    }

    private static Set<Long> leasesOf(GatewayClient client) {
        return client.call("kv/lease/leases", NoFields.getDefaultInstance(),
                LeaseListResponse.getDefaultInstance()).getLeasesList().stream()
                .map(LeaseListResponse.Lease::getID).collect(Collectors.toSet());
    }

    private void raiseAlarm() {
        source.call("maintenance/alarm",
                AlarmRequest.newBuilder().setAction(AlarmRequest.Action.ACTIVATE)
                        .setMemberID(headerOf(source).getMemberId())
                        .setAlarm(AlarmResponse.Kind.NOSPACE)
                        .build(),
                AlarmResponse.getDefaultInstance());
    }
}
