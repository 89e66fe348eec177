package org.bellwether.node.snapshots;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Backup;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.storage.TableFormat;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// The backups that clients are reading from this node.
public final class Backups {
    private final BackgroundThread background;
    private final List<Reading> open = new ArrayList<>();

    public Backups(BackgroundThread background) {
        this.background = background;
    }

    /// Whether another backup may begin.
    public boolean hasRoom() {
        return open.size() < Limits.BACKUPS_MAX;
    }

    public Backup begin(KeyView view, SnapshotHead head) {
        var reading = new Reading(view, head);
        open.add(reading);
        return reading;
    }

    public void close() {
        List.copyOf(open).forEach(Reading::close);
    }

    private final class Reading implements Backup {
        private final KeyView view;
        private final SnapshotHead head;
        private final TableFormat.Encoder encoder;
        private boolean closed;

        Reading(KeyView view, SnapshotHead head) {
            this.view = view;
            this.head = head;
            this.encoder = new TableFormat.Encoder(
                    new TableFormat.Head(head.metadata(), head.encode()), view.rows());
        }

        @Override
        public Revision revision() {
            return head.metadata().revision();
        }

        @Override
        public long keys() {
            return view.keys();
        }

        @Override
        public void next(Consumer<? super byte @Nullable []> bytes, Consumer<String> failed) {
            background.read(encoder::next, part -> {
                if (!closed) bytes.accept(part.length == 0 ? null : part);
            }, why -> {
                if (!closed) failed.accept(why);
            });
        }

        @Override
        public void close() {
            if (closed) return;
            closed = true;
            open.remove(this);
            view.close();
        }
    }
}
