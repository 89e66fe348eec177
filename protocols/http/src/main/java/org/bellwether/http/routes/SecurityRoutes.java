package org.bellwether.http.routes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Member;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.frontend.security.AuditFiles;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.SettingsChange;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.jspecify.annotations.Nullable;

/// Shows and changes the cluster's security settings, except for users and invitations.
public final class SecurityRoutes {
    public static final String NEEDS_UPGRADE = "before cluster version 11, nodes would send the"
            + " CA's key unencrypted; upgrade all nodes, and run `bell upgrade` first";
    static final String PREPARED = "a new certificate authority is prepared already;"
            + " `bell ca rotate` activates it, and `bell ca rotate --cancel` discards it";
    private static final AsciiString PEM = AsciiString.cached("application/x-pem-file");
    private static final String NAME_PREFIX = "/v1/security/names/";
    private static final int NAMES_MAX = 100;
    private static final Pattern HOST = Pattern
            .compile("(?=.{1,253}$)(\\*\\.)?[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");
    private static final AsciiString JSON_LINES = AsciiString.cached("application/x-ndjson");

    private final KeyValueStore store;
    private final NodeSecurity node;
    private final ClusterSecurity security;

    /// @param store of the node
    public SecurityRoutes(KeyValueStore store, NodeSecurity node) {
        this.store = store;
        this.node = node;
        this.security = node.cluster();
    }

    public void addTo(Routes routes) {
        routes.add(HttpMethod.GET, "/v1/ca.pem", RouteAccess.ANYBODY, this::certificates);
        routes.add(HttpMethod.GET, "/v1/security", RouteAccess.ADMIN, this::get);
        routes.add(HttpMethod.GET, "/v1/security/ca.key", RouteAccess.ADMIN, this::key);
        routes.add(HttpMethod.GET, "/v1/security/public-key", RouteAccess.ADMIN, this::publicKey);
        routes.addWithParameters(HttpMethod.POST, "/v1/security/enable", RouteAccess.ADMIN,
                this::enable);
        routes.addWithParameters(HttpMethod.POST, "/v1/security/require", RouteAccess.ADMIN,
                this::require);
        routes.addWithParameters(HttpMethod.POST, "/v1/security/rotate", RouteAccess.ADMIN,
                this::rotate);
        routes.addWithParameters(HttpMethod.PUT, NAME_PREFIX, RouteAccess.ADMIN, this::addName);
        routes.addWithParameters(HttpMethod.DELETE, NAME_PREFIX, RouteAccess.ADMIN,
                this::removeName);
        routes.addWithParameters(HttpMethod.GET, "/v1/audit", RouteAccess.ADMIN, this::audit);
    }

    static Reply notSecure() {
        return ProblemResponse.of(HttpResponseStatus.CONFLICT, "conflict",
                "this cluster has no users and no certificates yet; `bell secure` creates them");
    }

    private static Reply conflict(String why) {
        return ProblemResponse.of(HttpResponseStatus.CONFLICT, "conflict", why);
    }

    /// Changes the settings, and answers without details.
    static void change(Exchange exchange, Duration timeout,
            UnaryOperator<SecuritySettings> change) {
        SettingsChange.make(exchange.store(), timeout, change,
                outcome -> exchange.answer(outcome instanceof Outcome.Applied
                        ? new JsonObject().with("done", true).reply()
                        : ProblemResponse.of(outcome)));
    }

    private Duration timeout(Exchange exchange) {
        return new Parameters(exchange).remainingOptions(store).timeout();
    }

    /// Returns the certificates by which clients recognise the nodes.
    private void certificates(Exchange exchange) {
        var settings = security.settings();
        exchange.answer(settings == null
                ? notSecure()
                : new Reply(HttpResponseStatus.OK, PEM,
                        settings.authorities().stream().map(Authority::certificatePem)
                                .collect(Collectors.joining()).getBytes(US_ASCII)));
    }

    /// Some clusters have the key only in their data, and a restore needs it to keep the CA.
    private void key(Exchange exchange) {
        var settings = security.settings();
        if (settings == null) {
            exchange.answer(notSecure());
            return;
        }
        exchange.store().recordChange("authority_saved", "",
                new Outcome.Applied(Result.Done.DONE, Revision.NONE));
        exchange.answer(new Reply(HttpResponseStatus.OK, PEM,
                settings.authority().secretPem().getBytes(US_ASCII)));
    }

    private void get(Exchange exchange) {
        var settings = security.settings();
        if (settings == null) {
            exchange.answer(notSecure());
            return;
        }
        exchange.answer(new JsonObject().with("required", settings.required())
                .with("fingerprint", AuthorityTrust.fingerprint(settings.authority().certificate()))
                .with("authorities", settings.authorities().size()).with("names", settings.names())
                .with("users", settings.users().size()).with("missing", missing(settings))
                .withPresent("wanted_fingerprint", node.tls().wantedAuthority())
                .with("open_clients", node.openClients().getAsInt()).reply());
    }

    /// Returns the names of the nodes that have not shown this one a certificate of the newest authority.
    private List<String> missing(SecuritySettings settings) {
        var self = store.node().self().id();
        // Until this node has its own new certificate, links count as current that are not.
        boolean isRenewed = node.tls().follows(settings);
        return store.cluster().members().stream().map(ClusterView.Peer::member)
                .filter(member -> !isRenewed
                        || !member.id().equals(self) && !node.isSecurelyLinked().test(member.id()))
                .map(Member::name).toList();
    }

    private void audit(Exchange exchange) {
        var parameters = new Parameters(exchange);
        var kind = parameters.flag("logins") ? AuditFiles.Kind.LOGINS : AuditFiles.Kind.CHANGES;
        parameters.refuseRemaining();
        if (security.settings() == null) {
            exchange.answer(notSecure());
            return;
        }
        security.audit().read(kind, lines -> exchange.answer(lines == null
                ? ProblemResponse.notReady("the audit log cannot be read at the moment")
                : new Reply(HttpResponseStatus.OK, JSON_LINES, lines)));
    }

    private void publicKey(Exchange exchange) {
        exchange.answer(new JsonObject().with("public_key_b64",
                Base64.getEncoder().encodeToString(node.tls().sealingKey().publicKey().array()))
                .reply());
    }

    /// Makes users and certificates for an open cluster. Clients may use them, but need not yet.
    private void enable(Exchange exchange) {
        var timeout = timeout(exchange);
        var chosen = SecretsBody.parse(
                SecretsBody.unsealed(exchange.body(), node.tls().sealingKey()), "password",
                "authority");
        if (store.security().version() > 0) {
            exchange.answer(conflict("this cluster has users and certificates already"));
            return;
        }
        if (store.cluster().rules().version() < RulesVersion.V11) {
            exchange.answer(conflict(NEEDS_UPGRADE));
            return;
        }
        requireFitForClients(chosen.authority(), null);
        var password = Objects.requireNonNullElseGet(chosen.password(), Secrets::random);
        long now = store.clusterMillis();
        boolean started = security.compute(
                () -> InitialSecurity.create(chosen.authority(), password, false, now),
                created -> SettingsChange.begin(exchange.store(), timeout,
                        created.withoutInvitation(),
                        outcome -> exchange.answer(outcome instanceof Outcome.Applied
                                ? new JsonObject().with("user", InitialSecurity.ADMIN)
                                        .withPresent("password",
                                                chosen.password() == null ? password : null)
                                        .reply()
                                : ProblemResponse.of(outcome))));
        if (!started) exchange.answer(busy());
    }

    private void requireFitForClients(@Nullable Authority chosen, @Nullable Authority present) {
        try {
            if (chosen != null && !chosen.equals(present))
                Certificates.requireFitForClients(chosen, present, store.clusterMillis());
        } catch (IllegalArgumentException unfit) {
            throw BadRequest.of(unfit.getMessage() + "; `bell ca create` makes one that fits");
        }
    }

    private static Reply busy() {
        return ProblemResponse.busy("too many passwords are being checked");
    }

    /// Refuses clients without TLS and without a login from now on.
    private void require(Exchange exchange) {
        var timeout = timeout(exchange);
        var settings = security.settings();
        if (settings == null) {
            exchange.answer(notSecure());
        } else if (!missing(settings).isEmpty()) {
            exchange.answer(stillMissing(settings));
        } else {
            change(exchange, timeout, before -> before.withRequired(true));
        }
    }

    private Reply stillMissing(SecuritySettings settings) {
        return conflict("these nodes are down, or do not have the certificate authority yet: "
                + String.join(", ", missing(settings)));
    }

    /// Replaces the certificate authority in two steps, so that clients can load the new certificate between them.
    private void rotate(Exchange exchange) {
        var parameters = new Parameters(exchange);
        boolean finishes = parameters.flag("finish");
        boolean cancels = parameters.flag("cancel");
        if (finishes && cancels) throw BadRequest.of("finish and cancel exclude each other");
        var chosen = SecretsBody.parse(exchange.body(), "authority").authority();
        var timeout = parameters.remainingOptions(store).timeout();
        var settings = security.settings();
        if (settings == null) {
            exchange.answer(notSecure());
        } else if (cancels) {
            change(exchange, timeout,
                    before -> before.withAuthorities(List.of(before.authority())));
        } else if (finishes == (settings.authorities().size() == 1)) {
            exchange.answer(conflict(finishes
                    ? "there is no new certificate authority; `bell ca rotate` makes one"
                    : PREPARED));
        } else if (!finishes) {
            requireFitForClients(chosen, settings.authority());
            addAuthority(exchange, chosen, timeout);
        } else if (!missing(settings).isEmpty()) {
            exchange.answer(stillMissing(settings));
        } else {
            finishRotation(exchange, settings.authorities().getLast(), timeout);
        }
    }

    /// @param prepared the authority that all nodes have
    private static void finishRotation(Exchange exchange, Authority prepared, Duration timeout) {
        change(exchange, timeout, before -> {
            if (!before.authorities().getLast().equals(prepared))
                throw new IllegalArgumentException("the prepared CA has changed meanwhile");
            // Join tokens name the old authority, and a removed node may have read their hashes.
            return before.withAuthorities(List.of(prepared)).withInvitations(List.of());
        });
    }

    private void addAuthority(Exchange exchange, @Nullable Authority chosen, Duration timeout) {
        long now = store.clusterMillis();
        boolean started = security.compute(
                () -> chosen == null ? Certificates.createAuthority(now) : chosen,
                created -> change(exchange, timeout, before -> {
                    if (before.authorities().size() > 1)
                        throw new IllegalArgumentException("there is a new CA already");
                    if (before.authority().equals(created))
                        throw new IllegalArgumentException("this is the current CA");
                    return before.withAuthorities(List.of(before.authority(), created));
                }));
        if (!started) exchange.answer(busy());
    }

    private static String name(Exchange exchange) {
        var name = new String(exchange.target().keyAfter(NAME_PREFIX).array(), UTF_8);
        if (HOST.matcher(name).matches()
                || NetUtil.isValidIpV6Address(name) && !name.startsWith("["))
            return name;
        throw BadRequest.of("'" + Bytes.utf8(name) + "' is neither a host name nor an IP address");
    }

    private void addName(Exchange exchange) {
        var name = name(exchange);
        change(exchange, timeout(exchange), before -> {
            if (before.names().contains(name)) return before;
            var names = new ArrayList<>(before.names());
            names.add(name);
            if (names.size() > NAMES_MAX)
                throw new IllegalArgumentException("certificates have at most " + NAMES_MAX
                        + " further names");
            return before.withNames(names);
        });
    }

    private void removeName(Exchange exchange) {
        var name = name(exchange);
        change(exchange, timeout(exchange), before -> before.withNames(
                before.names().stream().filter(each -> !each.equals(name)).toList()));
    }
}
