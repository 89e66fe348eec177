package org.bellwether.archive.backups;

import java.io.IOException;
import java.io.Serial;
import java.time.Duration;
import org.bellwether.api.Revision;
import org.bellwether.archive.backups.BackupNote.Field;
import org.bellwether.archive.backups.format.ClusterArchive;
import org.bellwether.archive.backups.format.LogPart;
import org.bellwether.archive.backups.format.WrongKeyException;
import org.bellwether.log.LogStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads the entries that the archive lacks, as one object in each step.
final class LogUploadTask extends UploadTask {
    private static final Logger log = LoggerFactory.getLogger(LogUploadTask.class);
    private static final long UNKNOWN = -1;
    private static final long UNNOTED_BYTES_MAX = 1 << 20;

    /// The archive has the log up to here.
    private long uploadedIndex = UNKNOWN;
    private @Nullable Revision notedRevision;
    private long unnotedBytes;

    /// The node has compacted entries that the archive lacks.
    private static final class CompactedException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;
    }

    LogUploadTask(UploaderNode node) {
        super(node, "backups-log", Field.LOG_ERROR, Duration.ofSeconds(30));
    }

    @Override
    void forget() {
        uploadedIndex = UNKNOWN;
    }

    @Override
    Duration step(ClusterArchive archive) throws IOException {
        if (uploadedIndex == UNKNOWN) resume(archive);
        long began = System.nanoTime();
        var now = node.current();
        try {
            if (now.index() > uploadedIndex) upload(archive, now);
        } catch (CompactedException gap) {
            restart(now);
        }
        return node.schedule().logEvery().minusNanos(System.nanoTime() - began);
    }

    /// Finds the end of the log in the archive, and asks for a backup unless the newest one reaches it.
    private void resume(ClusterArchive archive) throws IOException {
        var now = node.current();
        long noted = now.note().number(Field.LOG_INDEX);
        var listing = archive.list();
        long end = noted;
        for (var part : listing.parts()) {
            // The uploader before may have ended between the upload of such a part and its check.
            if (part.last() <= noted) continue;
            try {
                archive.checkOrDelete(part);
                if (part.first() <= end + 1) end = Math.max(end, part.last());
            } catch (WrongKeyException ignored) {
                // It is the last part of an earlier schedule.
            }
        }
        var base = listing.newest();
        boolean hasGap = base != null && base.index() >= now.note().number(Field.WANTED)
                && listing.chainOf(base, Long.MAX_VALUE).lastIndex() < end;
        if (hasGap)
            restart(now);
        else
            uploadedIndex = end;
    }

    private void restart(UploaderNode.Current now) throws IOException {
        node.change(note -> note.restartingAfter(now.index()).with(Field.GAP, now.millis()));
        uploadedIndex = now.index();
        log.warn(
                "the archive lacks entries before {} that this node cannot supply; a full backup follows",
                now.index());
    }

    private void upload(ClusterArchive archive, UploaderNode.Current now) throws IOException {
        var part = new LogPart(uploadedIndex + 1, now.index(), now.millis(), 0);
        archive.add(part, sink -> {
            for (long next = part.first(); next <= part.last();) {
                var entries = node.entriesFrom(next);
                if (entries.isEmpty()) throw new CompactedException();
                for (var entry : entries) {
                    if (entry.index() > part.last()) break;
                    sink.accept(entry);
                    unnotedBytes += LogStore.recordBytes(entry.bytes());
                    next = entry.index() + 1;
                }
            }
        });
        uploadedIndex = part.last();
        // A change of the note is an entry too. If each upload were noted, an idle cluster would never rest.
        if (now.revision().equals(notedRevision) && unnotedBytes < UNNOTED_BYTES_MAX) return;
        node.change(note -> note.with(Field.LOG_INDEX, part.last()).with(Field.LOG_TIME,
                part.untilMillis()));
        notedRevision = now.revision();
        unnotedBytes = 0;
    }
}
