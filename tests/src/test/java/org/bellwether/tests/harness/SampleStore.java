package org.bellwether.tests.harness;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.CatchUp;
import org.bellwether.api.ClusterId;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Settings;
import org.bellwether.api.Token;
import org.bellwether.api.Traits;
import org.bellwether.api.Versioned;
import org.bellwether.contract.Backup;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.contract.Comparison;
import org.bellwether.contract.HistoryState;
import org.bellwether.contract.KeyStatistics;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.contract.Listing;
import org.bellwether.contract.NodeView;
import org.jspecify.annotations.Nullable;

/// A store that keeps nothing, and answers every request with all optional parts. A key is its own value.
public final class SampleStore implements KeyValueStore {
    private static final Revision ONE = new Revision(1);
    private static final Address SOMEWHERE = new Address("127.0.0.1", 1);
    private static final NodeId NODE = new NodeId(new UUID(0, 1));
    private static final ClusterId CLUSTER = new ClusterId(new UUID(0, 2));
    private static final Member MEMBER = new Member(NODE, "n1", true, SOMEWHERE, SOMEWHERE,
            new RespAddresses(SOMEWHERE, SOMEWHERE));

    @Override
    public void write(Command command, Ack ack, Duration timeout,
            Consumer<? super Outcome> reply) {
        Result result = switch (command) {
            case Command.Join _ -> new Result.Joined(NODE, CLUSTER, Bytes.EMPTY, List.of(MEMBER));
            case Command.Change _ -> Result.Done.DONE;
            case Command.Delete _ -> new Result.Deleted(true);
            default -> new Result.Written(true);
        };
        reply.accept(switch (ack) {
            case LEADER -> new Outcome.Accepted(new Token(1, 1));
            case QUORUM -> new Outcome.Applied(result, ONE);
            case ALL -> new Outcome.Applied(new Result.Replicated(result, true), ONE);
        });
    }

    @Override
    public void read(Read read, Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply) {
        var value = read.keys().isEmpty() ? Bytes.EMPTY : read.keys().getFirst();
        var item = itemOf(value);
        reply.accept(new Outcome.Applied(read instanceof Read.Fetch
                ? new Result.Range(List.of(item), List.of(), 1, null)
                : new Result.Found(item.value()), ONE));
    }

    private static Item itemOf(Bytes key) {
        return new Item(key, new Versioned(key, ONE, ONE, 1, 1), new Traits(1, "a/b", "gzip"),
                Item.STRING, key.length());
    }

    /// The listing has two keys, of which the second is not UTF-8.
    @Override
    public void list(Bytes prefix, Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        opened.accept(new Listing() {
            @Override
            public Revision revision() {
                return ONE;
            }

            @Override
            public <T> void read(RangeRead read, Duration timeout,
                    Function<Result.Range, ? extends T> render, Consumer<? super T> done,
                    Consumer<? super Outcome> failed) {
                var items = List.of(itemOf(Bytes.utf8("a")), itemOf(Bytes.wrap(new byte[]{-1})));
                done.accept(render.apply(
                        new Result.Range(items, List.of(), 2, KeyRange.of(Bytes.utf8("b")))));
            }

            @Override
            public void includeCollections() {}

            @Override
            public void readValue(Slice slice, Duration timeout,
                    Consumer<? super @Nullable Bytes> done, Consumer<? super Outcome> failed) {
                done.accept(null);
            }

            @Override
            public void park(Object client, boolean isPaging) {}

            @Override
            public void scan(Read.ScanDatabase scan, Duration timeout,
                    Consumer<? super Outcome> reply) {
                throw new AssertionError("HTTP reads ranges");
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() {}
        });
    }

    @Override
    public Backup backup() {
        return new Backup() {
            @Override
            public Revision revision() {
                return ONE;
            }

            @Override
            public long keys() {
                return 0;
            }

            @Override
            public void next(Consumer<? super byte @Nullable []> bytes, Consumer<String> failed) {
                bytes.accept(null);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void compare(long index, Duration timeout, Consumer<? super Comparison> opened,
            Consumer<String> refused) {
        opened.accept(new Comparison() {
            @Override
            public long appliedIndex() {
                return index;
            }

            @Override
            public Revision revision() {
                return ONE;
            }

            @Override
            public long keys() {
                return 1;
            }

            @Override
            public void digest(Bytes from, @Nullable Bytes to, int keysMax, Consumer<Range> done,
                    Consumer<String> failed) {
                done.accept(new Range(1, 1, Bytes.EMPTY));
            }

            @Override
            public boolean isOpen() {
                return true;
            }

            @Override
            public void close() {}
        });
    }

    @Override
    public NodeView node() {
        return new NodeView(MEMBER, true, MEMBER, 1, true, ONE, 1, Duration.ZERO, null);
    }

    @Override
    public ClusterView cluster() {
        var peer = new ClusterView.Peer(MEMBER, 1, 1, 1, Duration.ZERO, Duration.ZERO,
                new CatchUp(1, 1, Duration.ZERO), EnumSet.allOf(ClusterView.Trouble.class));
        return new ClusterView(CLUSTER, 1, NODE, 1, true, List.of(peer), Duration.ZERO,
                List.of("a warning"));
    }

    @Override
    public List<ClusterEvent> events(long after) {
        return List.of(new ClusterEvent(1, Instant.EPOCH, ClusterEvent.Kind.LEADER_ELECTED, NODE, 1,
                1, "n1 leads"));
    }

    @Override
    public long elapsedMillis() {
        return 0;
    }

    @Override
    public long clusterMillis() {
        return 0;
    }

    @Override
    public Limits limits() {
        return Limits.DEFAULT;
    }

    @Override
    public Backup backupWithCaKeys() {
        return backup();
    }

    @Override
    public Outcome.@Nullable Overloaded backupRefusal() {
        return null;
    }

    @Override
    public long stalledNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public @Nullable KeyStatistics statistics() {
        return null;
    }

    @Override
    public SecurityRecord security() {
        return SecurityRecord.NONE;
    }

    @Override
    public Settings settings() {
        return Settings.DEFAULT;
    }

    @Override
    public List<NodeId> smallestHeaps() {
        return List.of(NODE);
    }

    @Override
    public Limits writeLimits() {
        return limits();
    }

    @Override
    public HistoryState historyOf(KeyRange range) {
        return HistoryState.FORBIDDEN;
    }

    @Override
    public boolean isLeaseOf(long id, String user) {
        return false;
    }
}
