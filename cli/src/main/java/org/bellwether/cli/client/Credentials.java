package org.bellwether.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Base64;
import org.bellwether.server.AccessFiles;
import org.bellwether.server.security.Authority;
import org.bellwether.server.security.ClusterSecurity;
import org.bellwether.server.security.JoinToken;
import org.bellwether.server.tls.ClientTls;
import org.jspecify.annotations.Nullable;

/// How `bell` recognises a cluster, and logs in.
///
/// @param tls           null to send requests without TLS
/// @param authorization header of each request; empty for none. It is sent through TLS only
/// @param isImplicit    whether they were found on this machine, so that the user may mean another, open cluster here
public record Credentials(@Nullable ClientTls tls, String authorization, boolean isImplicit) {
    /// For an open cluster, which has neither TLS nor users.
    public static final Credentials NONE = new Credentials(null, "", false);
    /// Advice that is added to the error if a node refuses a request without a login.
    public static final String ADVICE = "; run `bell` on the machine of a node, as the user that owns its folder"
            + " (sudo), or add --ca FILE and --user NAME";

    /// For the machine of a node.
    public static Credentials ofNode(AccessFiles files) {
        return new Credentials(ClientTls.trusting(files.authorities()), asNode(files.token()),
                true);
    }

    /// For a new node that has the key of the authority.
    public static Credentials ofAuthority(Authority authority) {
        return new Credentials(ClientTls.trusting(authority.certificatePem()),
                asNode(ClusterSecurity.nodeToken(authority)), false);
    }

    private static String asNode(String token) {
        return basic(ClusterSecurity.NODE_USER, token.getBytes(UTF_8));
    }

    public static Credentials ofUser(ClientTls tls, String name, byte[] password) {
        return new Credentials(tls, basic(name, password), false);
    }

    private static String basic(String name, byte[] password) {
        byte[] start = (name + ":").getBytes(UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(
                ByteBuffer.allocate(start.length + password.length).put(start).put(password)
                        .array());
    }

    /// For a node that joins. The secret is sent only to the cluster that the token names.
    public static Credentials ofToken(JoinToken token) {
        return new Credentials(ClientTls.recognising(token.fingerprint()),
                token.authorization(), false);
    }

    /// Whether the certificates of nodes must have the name under which they are asked.
    boolean checksNames() {
        return tls != null && !tls.isOfCluster();
    }

    /// Without the login.
    @Override
    public String toString() {
        return tls == null ? "Credentials[none]" : "Credentials[TLS]";
    }
}
