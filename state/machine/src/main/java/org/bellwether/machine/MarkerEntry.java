package org.bellwether.machine;

import java.util.function.LongPredicate;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.Interest;
import org.bellwether.storage.CommitMetadata;

/// A running entry with a [marker][Payload#isMarker]. It changes no key, but may set the clocks and
/// raise the version of the rules.
final class MarkerEntry implements RunningEntry {
    private final FinishedEntry finished;

    MarkerEntry(Start start, byte[] payload, int versionMax) {
        var before = start.rows().metadata();
        var marker = Payload.decode(payload, start.calls());
        Machine.requireKnown(marker.newVersion(), versionMax);
        // Two leaders may both have appended an upgrade to the same version.
        int nextVersion = Math.max(before.version(), marker.newVersion());
        var now = EntryClocks.after(start.rows(), marker.stamp(), nextVersion);
        var keyspace = new ChangedKeyspace(start.rows(), start.catalog(), 0, now,
                new ChangeNotifier(start.interest(), now));
        finished = FinishedEntry.of(before, keyspace, nextVersion, false);
    }

    @Override
    public boolean proceed(LongPredicate mustPause) {
        return true;
    }

    @Override
    public FinishedEntry finished() {
        return finished;
    }

    @Override
    public CommitMetadata before() {
        return finished.before();
    }

    @Override
    public Interest interest() {
        return finished.notifier().interest();
    }

    @Override
    public boolean hasCalls() {
        return false;
    }
}
