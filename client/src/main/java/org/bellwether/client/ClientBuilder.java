package org.bellwether.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.OutcomeException;
import org.jspecify.annotations.Nullable;

/// The options of a [Bellwether] client. It uses TLS if it has a [#ca] or a [#user].
public final class ClientBuilder {
    private final List<Address> addresses;
    private @Nullable Path ca;
    private @Nullable String authorization;
    private String zone = "";
    private Consistency consistency = Consistency.LINEARIZABLE;
    private Duration timeout = Duration.ofSeconds(5);
    private Duration connectTimeout = Duration.ofSeconds(5);

    ClientBuilder(List<Address> addresses) {
        if (addresses.isEmpty()) throw new IllegalArgumentException("name at least one node");
        this.addresses = addresses;
    }

    /// Trusts the CAs in a PEM file, such as the cluster's `ca.pem`, instead of the public ones. The
    /// client reads the file again if it cannot verify a node, so you can replace the CA while it runs.
    ///
    /// @return this builder
    public ClientBuilder ca(Path file) {
        ca = Objects.requireNonNull(file, "file");
        return this;
    }

    /// Authenticates as this user.
    ///
    /// @return this builder
    public ClientBuilder user(String name, String password) {
        var pair = Objects.requireNonNull(name, "name") + ":"
                + Objects.requireNonNull(password, "password");
        authorization = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
        return this;
    }

    /// Reads from the nodes of this zone while one of them is healthy. Without a zone, the client
    /// reads from a node with a short round trip.
    ///
    /// @return this builder
    public ClientBuilder zone(String name) {
        zone = Objects.requireNonNull(name, "name");
        return this;
    }

    /// Sets the consistency of the short forms, such as `get`. The default is linearizable.
    ///
    /// @return this builder
    public ClientBuilder consistency(Consistency level) {
        consistency = Objects.requireNonNull(level, "level");
        return this;
    }

    /// Sets the timeout of the short forms, with all their attempts. The default is 5 s.
    ///
    /// @return this builder
    public ClientBuilder timeout(Duration limit) {
        timeout = positive(limit);
        return this;
    }

    /// Sets for how long [#connect] tries. The default is 5 s.
    ///
    /// @return this builder
    public ClientBuilder connectTimeout(Duration limit) {
        connectTimeout = positive(limit);
        return this;
    }

    private static Duration positive(Duration limit) {
        if (limit.isPositive()) return limit;
        throw new IllegalArgumentException("a timeout must be positive, not " + limit);
    }

    /// Waits until a node answers. The cluster need not have a leader.
    ///
    /// @return the client, which the caller closes
    /// @throws OutcomeException         if no node answers in time, or the nodes refuse this client. The
    ///                                  message has the reason for each address
    /// @throws IllegalArgumentException if the file of the CA is unreadable, or has no certificate
    public Bellwether connect() {
        var nodes = new KnownNodes(addresses, zone, RandomGenerator.getDefault());
        var client = new Bellwether(nodes, new NodeLine(ca, authorization), consistency, timeout);
        client.start();
        var failure = nodes.awaitFirstAnswer(connectTimeout);
        if (failure == null) return client;
        client.close();
        throw new OutcomeException(failure);
    }
}
