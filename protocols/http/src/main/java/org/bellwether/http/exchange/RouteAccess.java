package org.bellwether.http.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.UserStore;
import org.jspecify.annotations.Nullable;

/// The permission that a route needs, once the cluster requires clients to log in.
public enum RouteAccess {
    /// Every client, without a login. A login is not even checked, so that health checks work whatever they send.
    ANYBODY,
    /// Every user.
    USER,
    /// Every user. The [UserStore] decides about each key.
    STORE_DECIDES,
    /// Users with permission to read the metrics.
    METRICS,
    /// Administrators.
    ADMIN,
    /// Administrators, and new nodes with an invitation, which the route checks.
    INVITED;

    private static final AsciiString CHALLENGE = AsciiString
            .cached("Basic realm=\"bellwether\", charset=\"UTF-8\"");

    /// Returns the error for a client that may not use the route; null if it may.
    public @Nullable Reply refusal(UserStore client) {
        return switch (this) {
            case ANYBODY, INVITED -> null;
            case USER, STORE_DECIDES ->
                client.login().isStranger() ? loginNeeded() : null;
            case METRICS -> refusal(client, Permission.METRICS);
            case ADMIN -> refusal(client, Permission.ADMIN);
        };
    }

    public static @Nullable Reply refusal(UserStore client, Permission permission) {
        if (client.login().isStranger()) return loginNeeded();
        var refusal = client.access().check(permission, Bytes.EMPTY);
        if (refusal == null) return null;
        client.recordRefusal(refusal.what());
        return ProblemResponse.of(new Outcome.Refused(refusal));
    }

    public static Reply loginNeeded() {
        return unauthorized("authenticate as a user of this cluster");
    }

    /// The client must log in, or has done so with wrong data.
    public static Reply unauthorized(String why) {
        return ProblemResponse.of(HttpResponseStatus.UNAUTHORIZED, "unauthorized", why)
                .with(HttpHeaderNames.WWW_AUTHENTICATE, CHALLENGE);
    }
}
