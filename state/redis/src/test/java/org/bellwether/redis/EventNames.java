package org.bellwether.redis;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Revision;

/// Collects the names of the events of keys.
public final class EventNames implements ChangeFeed.Follower {
    private final List<String> names = new ArrayList<>();

    public EventNames(ChangeFeed feed) {
        feed.follow(this);
    }

    /// Returns the names since the last call.
    public String take() {
        var taken = String.join(" ", names);
        names.clear();
        return taken;
    }

    @Override
    public void happened(KeyEvent event) {
        names.add(event.name());
    }

    @Override
    public void changed(KeyChange change) {}

    @Override
    public void cleared(Revision at) {}

    @Override
    public void jumped(Revision to) {}
}
