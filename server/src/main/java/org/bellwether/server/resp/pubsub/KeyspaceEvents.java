package org.bellwether.server.resp.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Revision;

/// Keyspace notifications: publishes the changes that this node applies to its own clients, on the channels
/// `__keyspace@N__:key` and `__keyevent@N__:event` of database N. `CONFIG SET notify-keyspace-events` switches them on, separately for
/// each node.
public final class KeyspaceEvents implements ChangeFeed.Follower {
    public static final String PARAMETER = "notify-keyspace-events";
    /// The letter for all classes of events, and the letters of the classes.
    private static final String ALL = "A";
    private static final String CLASSES = "g$lshzxetd";
    private static final String OTHERS = "KEmn";

    private final ChangeFeed feed;
    private final Channels channels;
    private String flags = "";

    public KeyspaceEvents(ChangeFeed feed, Channels channels) {
        this.feed = feed;
        this.channels = channels;
    }

    public String flags() {
        return flags;
    }

    /// Returns the flags in the order in which Redis shows them.
    ///
    /// @throws IllegalArgumentException if a letter is unknown
    public static String canonical(String given) {
        var all = given.replace(ALL, CLASSES);
        if (!all.chars().allMatch(each -> (CLASSES + OTHERS).indexOf(each) >= 0))
            throw new IllegalArgumentException(given);
        return inOrder(all, CLASSES).replace(CLASSES, ALL) + inOrder(all, OTHERS);
    }

    private static String inOrder(String flags, String order) {
        var ordered = new StringBuilder();
        order.chars().filter(each -> flags.indexOf(each) >= 0)
                .forEach(each -> ordered.append((char) each));
        return ordered.toString();
    }

    /// @param canonical the result of [#canonical]
    public void setFlags(String canonical) {
        flags = canonical;
        // Events need a kind of channel and a class of events.
        boolean enabled = (has('K') || has('E')) && flags.chars()
                .anyMatch(each -> (ALL + CLASSES).indexOf(each) >= 0);
        feed.unfollow(this);
        if (enabled) feed.follow(this);
    }

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    @Override
    public void changed(KeyChange change) {}

    @Override
    public void happened(KeyEvent change) {
        if (!flags.contains(ALL) && !has(change.group())) return;
        var event = bytes(change.name());
        var key = change.key();
        int database = change.database();
        if (has('K')) channels.published(joined(ChannelRights.KEYSPACE.get(database), key), event);
        if (has('E')) channels.published(joined(ChannelRights.KEYEVENT.get(database), event), key);
    }

    /// Like Redis, publishes no events when all keys are deleted at once.
    @Override
    public void cleared(Revision at) {}

    /// Redis has no event for missed changes.
    @Override
    public void jumped(Revision to) {}

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(ISO_8859_1));
    }

    private static Bytes joined(Bytes prefix, Bytes rest) {
        var joined = new ByteArrayOutputStream(prefix.length() + rest.length());
        joined.writeBytes(prefix.array());
        joined.writeBytes(rest.array());
        return Bytes.wrap(joined.toByteArray());
    }
}
