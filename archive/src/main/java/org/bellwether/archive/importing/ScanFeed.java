package org.bellwether.archive.importing;

import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.archive.importing.ImportState.StreamPosition;
import org.bellwether.archive.importing.RedisSource.Shard;
import org.bellwether.archive.resp.RespSocket;
import org.bellwether.archive.resp.ServerError;
import org.bellwether.redis.toolkit.Words;
import org.jspecify.annotations.Nullable;

/// Follows a shard that allows no replica. It subscribes to key events, scans all keys, and then copies
/// each key again that an event names. After any gap in the events it compares all keys.
final class ScanFeed implements ShardFeed {
    private static final String EVENTS = "notify-keyspace-events";
    private static final String CHANNELS = "__keyevent@";
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration ROUND = Duration.ofMillis(20);
    private static final Duration PING = Duration.ofSeconds(10);

    private final ImportRun run;
    private final Shard shard;
    private final ChangedKeys dirty = new ChangedKeys();
    /// Reading and acknowledging the entries of a group has no events.
    private final ChangedKeys streams = new ChangedKeys();
    private final AtomicLong pongs = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();
    private long pings;
    private volatile @Nullable RespSocket events;
    /// Whether the source is known to send events.
    private volatile boolean hasEvents;
    private volatile boolean isLoaded;
    /// These belong to the thread that copies.
    private String flushes = "";
    private Bytes functions = Bytes.EMPTY;
    private List<Bytes> libraries = List.of();

    private ScanFeed(ImportRun run, Shard shard) {
        this.run = run;
        this.shard = shard;
    }

    static ScanFeed start(ImportRun run, Shard shard) throws IOException {
        var feed = new ScanFeed(run, shard);
        run.tasks.onClose(feed::closeEvents);
        feed.subscribe();
        if (!feed.hasEvents) {
            run.reporter.say(shard + " does not show its " + EVENTS + ". Set it to EA there, or"
                    + " the cluster gets changes only from `bell import finish`");
        }
        run.tasks.start("import-events", feed::listen);
        run.tasks.start("import-copier", feed::copyForEver);
        run.tasks.start("import-pings", feed::keepAlive);
        return feed;
    }

    // Events.

    private void subscribe() throws IOException {
        var source = shard.connect();
        try {
            enableEvents(source);
            source.call("PSUBSCRIBE", CHANNELS + "*__:*");
        } catch (IOException failed) {
            source.close();
            throw failed;
        }
        synchronized (this) {
            events = source;
            pongs.set(pings);
        }
        dirty.addAll();
    }

    private void enableEvents(RespSocket source) throws IOException {
        String flags;
        try {
            flags = RespSocket
                    .text(RespSocket.list(source.call("CONFIG", "GET", EVENTS), 2).get(1));
        } catch (ServerError | ProtocolException hidden) {
            return;
        }
        if (!flags.contains("E") || !flags.contains("A")) {
            if (!source.tries("CONFIG", "SET", EVENTS, flags + "EA")) {
                throw ImportException.refused(shard + " sends no key events, and refuses to"
                        + " change that. Set " + EVENTS + " to EA there");
            }
            run.reporter.say("changed " + EVENTS + " of " + shard + " from '" + flags + "' to '"
                    + flags + "EA'");
        }
        hasEvents = true;
    }

    private void listen() {
        while (true) {
            try {
                if (events == null) subscribe();
                var source = Objects.requireNonNull(events);
                while (true)
                    onMessage(source.read());
            } catch (IOException broken) {
                run.tasks.check();
                if (events != null)
                    run.reporter.say("lost the events of " + shard + "; all keys will be compared");
                closeEvents();
                run.tasks.sleep(RETRY);
            }
        }
    }

    private void onMessage(@Nullable Object message) throws IOException {
        var parts = RespSocket.list(message, 2);
        if (parts.size() < 4) {
            pongs.incrementAndGet();
            return;
        }
        var channel = RespSocket.text(parts.get(2));
        var database = channel.substring(CHANNELS.length(), channel.indexOf("__:"));
        if (!database.matches("[0-9]{1,9}")) return;
        hasEvents = true;
        var key = new DatabaseKey(Integer.parseInt(database),
                Bytes.wrap(RespSocket.bytes(parts.get(3))));
        if (!run.rules.excludes(key.key())) onChanged(key);
    }

    private void onChanged(DatabaseKey key) {
        dirty.add(key);
        var changed = run.changed();
        if (changed != null) changed.add(key);
    }

    /// Returns the number of the pong that follows all events so far.
    private synchronized long ping() {
        var source = events;
        pings++;
        try {
            if (source != null) {
                source.add("PING");
                source.flush();
            }
        } catch (IOException broken) {
            closeEvents();
        }
        return pings;
    }

    private void keepAlive() {
        while (true) {
            run.tasks.sleep(PING);
            ping();
        }
    }

    private void closeEvents() {
        var source = events;
        events = null;
        if (source != null) source.close();
    }

    // Copies.

    private void copyForEver() {
        while (true) {
            try (var keys = new ShardComparison(run, shard, streams::add)) {
                while (true) {
                    copyChanges(keys);
                    rounds.incrementAndGet();
                    run.tasks.sleep(ROUND);
                }
            } catch (ServerError refused) {
                if (!refused.hasCode("LOADING", "BUSY", "CLUSTERDOWN", "TRYAGAIN", "MOVED"))
                    throw ImportException.unavailable("cannot scan " + shard, refused);
            } catch (IOException broken) {
                run.tasks.check();
            }
            dirty.addAll();
            run.tasks.sleep(RETRY);
        }
    }

    private void copyChanges(ShardComparison keys) throws IOException {
        noticeFlushes(keys.source());
        var changed = dirty.take();
        if (changed != null) {
            KeyPages.of(changed, keys::copy);
        } else if (run.writer.committed(shard.name()) == null && isClusterEmpty()) {
            KeyPages.ofServer(keys.source(), keys::copy);
        } else {
            if (!isLoaded)
                run.reporter.say("the cluster has keys; only those that differ are copied");
            keys.compareAll(keys::copy);
        }
        copyFunctions(keys.source());
        if (!isLoaded) run.writer.setPosition(shard.name(), StreamPosition.SCANNED);
        run.writer.drain();
        isLoaded = true;
    }

    private boolean isClusterEmpty() {
        try (var cluster = run.connect()) {
            return cluster.require("INFO", it -> it.info("keyspace")).isEmpty();
        }
    }

    /// These commands have no events, but the source counts them.
    private void noticeFlushes(RespSocket source) throws IOException {
        var calls = source.info("commandstats");
        var counts = Stream.of("flushall", "flushdb", "swapdb")
                .map(name -> calls.getOrDefault("cmdstat_" + name, "")).toList().toString();
        if (!counts.equals(flushes)) dirty.addAll();
        flushes = counts;
    }

    private void copyFunctions(RespSocket source) throws IOException {
        if (!shard.version().isAtLeast7()) return;
        // The names must be those in the dump, or a library that is deleted in between would stay.
        source.add("MULTI");
        source.add("FUNCTION", "DUMP");
        source.add("FUNCTION", "LIST");
        source.add("EXEC");
        source.flush();
        for (int queued = 0; queued < 3; queued++)
            source.in().readReply();
        var replies = source.in().readReply() instanceof List<?> both ? both : List.of();
        var dump = replies.size() == 2 && replies.getFirst() instanceof byte[] bytes
                ? Bytes.wrap(bytes)
                : Bytes.EMPTY;
        if (dump.isEmpty() && !isLoaded)
            run.reporter.say(shard + " does not show its functions, so none are copied");
        if (dump.equals(functions) || dump.isEmpty()) return;
        run.loadFunctions(Words.of("FUNCTION", "RESTORE", dump, "REPLACE"));
        functions = dump;
        var names = namesIn(replies.getLast());
        for (var name : libraries)
            if (!names.contains(name)) run.loadFunctions(Words.of("FUNCTION", "DELETE", name));
        libraries = names;
    }

    private static List<Bytes> namesIn(@Nullable Object list) throws IOException {
        var names = new ArrayList<Bytes>();
        for (var library : RespSocket.list(list, 0))
            names.add(Bytes.wrap(RespSocket.bytes(RespSocket.list(library, 2).get(1))));
        return names;
    }

    @Override
    public boolean isLoaded() {
        return isLoaded;
    }

    @Override
    public long lag() {
        int keys = dirty.size();
        return keys == Integer.MAX_VALUE ? 0 : keys;
    }

    @Override
    public String lagUnit() {
        return "keys";
    }

    @Override
    public void awaitCaughtUp() {
        long pong = ping();
        run.tasks.await(() -> pongs.get() >= pong);
        dirty.add(hasEvents ? streams.peek() : null);
        // The round that is running may have begun before these events.
        long round = rounds.get() + 2;
        run.tasks.await(() -> rounds.get() >= round);
    }
}
