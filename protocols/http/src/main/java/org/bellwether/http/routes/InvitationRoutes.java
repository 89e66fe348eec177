package org.bellwether.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.ArrayList;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.Invitation;
import org.bellwether.frontend.security.JoinToken;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.security.SettingsChange;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.bellwether.text.DurationText;
import org.jspecify.annotations.Nullable;

/// Makes, shows and revokes the tokens with which new nodes join.
public final class InvitationRoutes {
    private static final String INVITATIONS = "/v1/invitations";
    private static final String INVITATION_PREFIX = "/v1/invitations/";
    private static final int ID_LENGTH = 8;

    private final KeyValueStore store;
    private final ClusterSecurity security;

    /// @param store of the node
    public InvitationRoutes(KeyValueStore store, ClusterSecurity security) {
        this.store = store;
        this.security = security;
    }

    public void addTo(Routes routes) {
        routes.add(HttpMethod.GET, INVITATIONS, RouteAccess.ADMIN, this::list);
        routes.addWithParameters(HttpMethod.POST, INVITATIONS, RouteAccess.ADMIN, this::create);
        routes.addWithParameters(HttpMethod.DELETE, INVITATION_PREFIX, RouteAccess.ADMIN,
                this::delete);
    }

    private void list(Exchange exchange) {
        var settings = security.settings();
        long now = store.clusterMillis();
        exchange.answer(settings == null
                ? SecurityRoutes.notSecure()
                : new JsonObject().with("invitations",
                        settings.invitations().stream().filter(each -> each.isValidAt(now))
                                .map(InvitationRoutes::json).toList())
                        .reply());
    }

    private static JsonObject json(Invitation invitation) {
        return new JsonObject().with("id", invitation.id())
                .with("expires", invitation.expires() == 0 ? null : invitation.expires())
                .with("once", invitation.once()).with("used", !invitation.usedBy().isEmpty());
    }

    private void create(Exchange exchange) {
        var parameters = new Parameters(exchange);
        var expires = parameters.optional("expires");
        boolean once = parameters.flag("once");
        var timeout = parameters.remainingOptions(store).timeout();
        long now = store.clusterMillis();
        long end = "never".equals(expires) ? 0 : now + validity(expires).toMillis();
        var settings = security.settings();
        if (settings == null) {
            exchange.answer(SecurityRoutes.notSecure());
            return;
        }
        var token = new JoinToken(AuthorityTrust.fingerprint(settings.authority().certificate()),
                Secrets.random());
        var created = Invitation.of(Secrets.random().substring(0, ID_LENGTH), token.secret(), end,
                once);
        SettingsChange.make(exchange.store(), timeout, before -> {
            var all = new ArrayList<>(before.invitations().stream()
                    .filter(each -> each.isValidAt(now) && each.usedBy().isEmpty()).toList());
            all.add(created);
            return before.withInvitations(all);
        }, outcome -> exchange.answer(outcome instanceof Outcome.Applied
                ? json(created).with("token", token.text()).reply()
                : ProblemResponse.of(outcome)));
    }

    private static Duration validity(@Nullable String text) {
        if (text == null) return Duration.ofDays(1);
        var asked = DurationText.parse(text);
        if (asked != null && asked.isPositive()) return asked;
        throw BadRequest.of("expires is a time like 30m, 24h or 7d, or never; got '"
                + Bytes.utf8(text) + "'");
    }

    private void delete(Exchange exchange) {
        var timeout = new Parameters(exchange).remainingOptions(store).timeout();
        var id = new String(exchange.target().keyAfter(INVITATION_PREFIX).array(), UTF_8);
        var settings = security.settings();
        if (settings == null) {
            exchange.answer(SecurityRoutes.notSecure());
        } else if (settings.invitations().stream().noneMatch(each -> each.id().equals(id))) {
            exchange.answer(ProblemResponse.of(HttpResponseStatus.NOT_FOUND, "no_such_invitation",
                    "there is no join token '" + Bytes.utf8(id) + "'"));
        } else {
            SecurityRoutes.change(exchange, timeout,
                    before -> before.withInvitations(before.invitations().stream()
                            .filter(each -> !each.id().equals(id)).toList()));
        }
    }
}
