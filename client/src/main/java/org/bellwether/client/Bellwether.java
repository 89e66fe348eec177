package org.bellwether.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Sequence;
import org.bellwether.api.StoreRequest;

/// A client of a cluster in other processes. Open one, and share it among all threads: calls that
/// wait at the same time share requests and commits.
///
/// ```java
/// try (var store = Bellwether.connect("10.0.0.1:7401", "10.0.0.2:7401")) {
///     store.put(Bytes.utf8("greeting"), Bytes.utf8("hello")).join();
/// }
/// ```
///
/// *Routing.* The client finds the other members by itself. Writes go to the leader, and reads to the
/// nearest healthy node. If a node fails, its calls move to another one, until their timeout.
///
/// *Writes* run exactly once and get their true outcome, also if a node fails with the reply. The
/// outcome is [Outcome.Unknown] only at the timeout, or if the cluster was restored meanwhile. Calls
/// that are open at the same time can take effect in any order.
///
/// *Reads* with any consistency see the writes of this client that were [applied][Outcome.Applied], and
/// all that its earlier reads have seen.
///
/// *Threads.* The callbacks of the futures run on virtual threads, so they may block. The client's own
/// threads do not keep the JVM alive.
///
/// Redis commands, scripts, [Command.Clear], and changes of the membership or the settings are
/// refused with [Refusal.Malformed].
public final class Bellwether implements KeyValueClient, AutoCloseable {
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    private final Consistency consistency;
    private final Duration timeout;
    private final NodeLine line;
    private final CallLanes lanes;
    private final ClusterWatch watch;
    private final WriteSlots slots = new WriteSlots();
    private final ReadFloor floor = new ReadFloor();

    Bellwether(KnownNodes nodes, NodeLine line, Consistency consistency, Duration timeout) {
        this.consistency = consistency;
        this.timeout = timeout;
        this.line = line;
        this.lanes = new CallLanes(nodes, line);
        this.watch = new ClusterWatch(nodes, line, lanes::onTick);
    }

    /// Connects to a cluster without TLS and users. [#builder] has the other options.
    ///
    /// @param addresses the HTTP addresses of some nodes, as `host:port`; one is enough
    /// @return the client, which the caller closes
    /// @throws OutcomeException if no node answers within 5 s
    public static Bellwether connect(String... addresses) {
        return builder(addresses).connect();
    }

    /// Begins the options of a client.
    ///
    /// @param addresses the HTTP addresses of some nodes, as `host:port`; one is enough
    /// @return the builder
    /// @throws IllegalArgumentException if there is no address, or one is malformed
    public static ClientBuilder builder(String... addresses) {
        return new ClientBuilder(Stream.of(addresses).map(Address::parse).toList());
    }

    void start() {
        watch.start();
    }

    @Override
    public Consistency consistency() {
        return consistency;
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    @Override
    public CompletableFuture<Outcome> write(Command command, Ack ack, Duration timeoutOfWrite) {
        Objects.requireNonNull(ack, "ack");
        // A leader may decline any sequence, and its caller then sends the steps one by one.
        if (command instanceof Sequence)
            return completedFuture(new Outcome.Applied(Result.Performed.NOTHING, floor.revision()));
        return send(command, () -> new OpenWrite(command, ack, timeoutOfWrite, slots, floor));
    }

    @Override
    public CompletableFuture<Outcome> read(Read read, Consistency consistencyOfRead,
            Duration timeoutOfRead) {
        Objects.requireNonNull(consistencyOfRead, "consistency");
        return send(read, () -> new OpenRead(read, consistencyOfRead, timeoutOfRead, floor));
    }

    private CompletableFuture<Outcome> send(StoreRequest request, Supplier<OpenCall> encode) {
        var tooLarge = OpenCall.refusalOf(request.bytes());
        if (tooLarge != null) return completedFuture(tooLarge);
        var call = encode.get();
        tooLarge = OpenCall.refusalOf(call.bytes());
        if (tooLarge != null) return completedFuture(tooLarge);
        lanes.add(call);
        return call.future;
    }

    /// Waits up to a second for the open writes, answers all calls that are left as if their time
    /// were over, and closes the connections. The futures of later calls fail. Closing twice is
    /// harmless.
    @Override
    public void close() {
        lanes.close(CLOSE_WAIT);
        watch.close();
        line.close();
    }
}
