package org.bellwether.archive.importing;

import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Objects;
import org.bellwether.archive.importing.ImportState.StreamPosition;
import org.bellwether.archive.importing.RedisSource.Shard;
import org.bellwether.archive.resp.RespSocket;
import org.jspecify.annotations.Nullable;

/// Follows a shard as its replica. This class has the connection: it puts all that arrives into spools,
/// from which a [StreamApplier] takes it.
final class ReplicaFeed implements ShardFeed {
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration ACK_CHECK = Duration.ofMillis(20);
    private static final long ACK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int PART_BYTES = 64 * 1024;

    private final ImportRun run;
    private final Shard shard;
    private volatile @Nullable RespSocket socket;
    private volatile @Nullable StreamApplier applier;
    /// The stream, and its offset behind the last received byte. The ID is null without a whole snapshot.
    private volatile @Nullable String id;
    private volatile long received;
    /// Whether commands flow, so that the source expects acknowledgements.
    private volatile boolean isStreaming;

    private ReplicaFeed(ImportRun run, Shard shard) {
        this.run = run;
        this.shard = shard;
    }

    /// @throws ServerError if the shard allows no replica
    static ReplicaFeed start(ImportRun run, Shard shard) throws IOException {
        var feed = new ReplicaFeed(run, shard);
        run.tasks.onClose(feed::close);
        var position = run.writer.committed(shard.name());
        if (position != null) {
            feed.id = position.id();
            feed.received = position.offset();
        }
        var reply = feed.connect();
        run.tasks.start("import-receiver", () -> feed.follow(reply));
        run.tasks.start("import-acknowledger", feed::acknowledge);
        return feed;
    }

    /// Returns the words of the reply to `PSYNC`.
    private String[] connect() throws IOException {
        var source = shard.connect();
        socket = source;
        try {
            source.introduceAsReplica();
            var known = id;
            return RespSocket.text(source.call("PSYNC", known == null ? "?" : known,
                    known == null ? -1 : received + 1)).split(" ", -1);
        } catch (IOException failed) {
            source.close();
            throw failed;
        }
    }

    private void follow(String[] firstReply) {
        var lastReason = "";
        for (var reply = firstReply;; reply = null) {
            try {
                var start = reply == null ? connect() : reply;
                lastReason = "";
                receive(Objects.requireNonNull(socket), start);
            } catch (IOException broken) {
                isStreaming = false;
                run.tasks.check();
                var reason = ImportException.reasonOf(broken);
                if (!reason.equals(lastReason))
                    run.reporter.say("lost " + shard + ": " + reason + "; connecting again");
                lastReason = reason;
                run.tasks.sleep(RETRY);
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes.
    private void receive(RespSocket source, String[] reply) throws IOException {
        try (source) {
            var target = reply[0].equals("CONTINUE") ? resume(reply) : copyAll(source, reply);
            isStreaming = true;
            var out = target.commands.output();
            var part = new byte[PART_BYTES];
            while (true) {
                int count = source.in().readSome(part, 0, part.length);
                out.write(part, 0, count);
                received += count;
            }
        }
    }

    /// After a failover the stream goes on under a new ID.
    private StreamApplier resume(String[] reply) {
        if (reply.length > 1) id = reply[1];
        var current = applier;
        if (current == null) {
            current = new StreamApplier(run, shard,
                    Objects.requireNonNull(run.writer.committed(shard.name())), false);
            applier = current;
        }
        current.setId(Objects.requireNonNull(id));
        run.reporter.say("following " + shard + " from offset " + received + " on");
        return current;
    }

    private StreamApplier copyAll(RespSocket source, String[] reply) throws IOException {
        if (reply.length != 3 || !reply[1].matches("[0-9a-zA-Z]+")
                || !reply[2].matches("[0-9]{1,18}"))
            throw new ProtocolException("the reply to PSYNC is unknown");
        if (id != null) {
            run.reporter.say(shard + " no longer has the commands that the cluster lacks, so its"
                    + " keys are copied again; a larger repl-backlog-size prevents that");
        }
        id = null;
        var earlier = applier;
        if (earlier != null) earlier.stop();
        received = Long.parseLong(reply[2]);
        var next = new StreamApplier(run, shard, new StreamPosition(reply[1], received, 0, 0),
                true);
        applier = next;
        source.in().copySnapshot(source.in().beginSnapshot(), next.snapshot.output());
        id = reply[1];
        return next;
    }

    /// `WAIT` on the source counts this replica, so it acknowledges only what is committed.
    private void acknowledge() {
        long sent = -1;
        long sentNanos = System.nanoTime();
        while (true) {
            run.tasks.sleep(ACK_CHECK);
            var source = socket;
            long offset = committedOffset();
            if (source == null || !isStreaming
                    || offset == sent && System.nanoTime() - sentNanos < ACK_NANOS)
                continue;
            try {
                source.add("REPLCONF", "ACK", offset);
                source.flush();
            } catch (IOException broken) {
                source.close();
            }
            sent = offset;
            sentNanos = System.nanoTime();
        }
    }

    private long committedOffset() {
        var position = run.writer.committed(shard.name());
        return position == null || !isLoaded() ? 0 : position.offset();
    }

    @Override
    public boolean isLoaded() {
        var current = applier;
        return current != null && current.isLoaded();
    }

    @Override
    public long lag() {
        return Math.max(0, received - committedOffset());
    }

    @Override
    public String lagUnit() {
        return "bytes";
    }

    @Override
    public void awaitCaughtUp() throws IOException {
        try (var source = shard.connect()) {
            var info = source.info("replication");
            long offset = Long.parseLong(info.getOrDefault("master_repl_offset", "0"));
            var stream = info.get("master_replid");
            run.tasks.await(() -> isLoaded()
                    && (committedOffset() >= offset && Objects.equals(id, stream)));
        }
    }

    private void close() {
        var source = socket;
        if (source != null) source.close();
        var current = applier;
        if (current != null) current.closeSpools();
    }
}
