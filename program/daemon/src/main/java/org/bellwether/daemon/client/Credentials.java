package org.bellwether.daemon.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.JoinToken;
import org.bellwether.server.directory.AccessFiles;
import org.jspecify.annotations.Nullable;

/// How `bell` recognises a cluster, and logs in.
///
/// @param tls            null to send requests without TLS
/// @param authorizations headers with the login, of which the next is tried if a node refuses one. They are sent through TLS only
/// @param plaintext      which nodes are asked without TLS, and without the login, if they have none
public record Credentials(@Nullable ClientTls tls, List<String> authorizations,
        Plaintext plaintext) {
    public enum Plaintext {
        NEVER,
        /// For credentials that were found on this machine: the user may mean another, open cluster here.
        ON_LOOPBACK, ANYWHERE
    }

    /// For an open cluster, which has neither TLS nor users.
    public static final Credentials NONE = new Credentials(null, List.of(), Plaintext.ANYWHERE);
    /// Advice that is added to the error if a node refuses a request without a login.
    public static final String ADVICE = "; run `bell` on the machine of a node, as the user that owns its data directory"
            + " (sudo) and with BELLWETHER_DIR if that is not the default one, or add --ca FILE and --user NAME";

    /// For the machine of a node.
    public static Credentials ofNode(AccessFiles files) {
        return new Credentials(ClientTls.trusting(files.authorities()), asNode(files.token()),
                Plaintext.ON_LOOPBACK);
    }

    /// For a new node that has the key of the authority.
    public static Credentials ofAuthority(Authority authority) {
        return new Credentials(ClientTls.trusting(authority.certificatePem()),
                asNode(ClusterSecurity.nodeToken(authority)), Plaintext.NEVER);
    }

    private static List<String> asNode(String token) {
        return List.of(ClusterSecurity.nodeAuthorization(token));
    }

    /// @param passwords the spellings of the password, which are tried in turn
    public static Credentials ofUser(ClientTls tls, String name, byte[]... passwords) {
        return new Credentials(tls,
                Stream.of(passwords).map(password -> basic(name, password)).toList(),
                Plaintext.NEVER);
    }

    public static Credentials withoutLogin(ClientTls tls) {
        return new Credentials(tls, List.of(), Plaintext.NEVER);
    }

    public Credentials allowing(Plaintext allowed) {
        return new Credentials(tls, authorizations, allowed);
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
                List.of(token.authorization()), Plaintext.NEVER);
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
