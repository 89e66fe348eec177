package org.bellwether.embedded;

import java.util.List;
import java.util.Queue;
import org.bellwether.api.FeedListener;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;

/// Queues the changes of a feed that must lose none.
record FeedRecorder(Queue<WatchEvent> events) implements FeedListener {
    @Override
    public void changed(List<WatchEvent> changes) {
        events.addAll(changes);
    }

    @Override
    public void resync(Revision since) {
        throw new AssertionError("changes before revision " + since + " are lost");
    }
}
