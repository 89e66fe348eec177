package org.bellwether.frontend.security;

import java.net.InetAddress;
import org.bellwether.api.Outcome;
import org.jspecify.annotations.Nullable;

/// One line of the audit log. It contains no value of a key, and no secret.
///
/// @param user   empty if the client has not logged in, or the cluster has acted by itself
/// @param from   the client's address; null if there is no client
/// @param action a fixed word, such as `login` or `user_added`
/// @param detail names the user or the node that was changed; may be empty
/// @param result `ok`, `refused`, `unavailable` or `unknown`
public record AuditRecord(String user, @Nullable InetAddress from, String action, String detail,
        String result) {
    public static final String OK = "ok";
    public static final String UNKNOWN = "unknown";
    static final String REFUSED = "refused";
    static final String UNAVAILABLE = "unavailable";

    /// Returns the record of something that has happened without a client.
    public static AuditRecord ofNode(String action, String detail) {
        return new AuditRecord("", null, action, detail, OK);
    }

    static String resultOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied _, Outcome.Accepted _ -> OK;
            case Outcome.Refused _ -> REFUSED;
            case Outcome.NotLeader _, Outcome.Overloaded _ -> UNAVAILABLE;
            case Outcome.Unknown _ -> UNKNOWN;
        };
    }
}
