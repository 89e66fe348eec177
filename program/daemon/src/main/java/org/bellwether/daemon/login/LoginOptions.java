package org.bellwether.daemon.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.client.Credentials;
import org.bellwether.daemon.client.Credentials.Plaintext;
import org.bellwether.daemon.login.LocalNodes.LocalNode;
import org.bellwether.daemon.options.Addresses;
import org.bellwether.daemon.options.EnvironmentVariables;
import org.bellwether.daemon.options.NodeUrl;
import org.bellwether.daemon.options.PasswordFile;
import org.bellwether.daemon.options.SecretFiles;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.FailureReason;
import org.bellwether.frontend.tls.Pem;
import org.bellwether.server.directory.AccessFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How a command logs in to a secure cluster: as a user, or as the node on this machine.
public final class LoginOptions {
    @Option(names = "--ca", paramLabel = "FILE",
            description = "CA certificate of the cluster: a copy of ca.pem from a node's data directory (default: $BELLWETHER_CA, or the local node's file).")
    private @Nullable Path ca;

    @Option(names = "--user", paramLabel = "NAME",
            description = "Authenticate as this user (default: $BELLWETHER_USER; not needed on a node's machine).")
    private @Nullable String user;

    @Option(names = "--password-file", paramLabel = "FILE",
            description = "Read the password from the first line of this file (default: $BELLWETHER_PASSWORD_FILE, or prompt).")
    private @Nullable Path passwordFile;

    /// The result of the options.
    ///
    /// @param node        is asked unless the user names others
    /// @param authorities the file by which the cluster is recognised; null if there is none
    /// @param user        empty if there is none
    public record ClientLogin(Address node, Credentials credentials, @Nullable Path authorities,
            String user) {}

    /// @param wanted    the nodes that the user has named; may be empty
    /// @param variables the environment, for options that are not given
    ClientLogin find(List<NodeUrl> wanted, Map<String, String> variables) {
        var authorities = ca == null ? path(variables, "BELLWETHER_CA") : ca;
        var name = user == null ? EnvironmentVariables.get(variables, "BELLWETHER_USER") : user;
        var file = passwordFile == null
                ? path(variables, "BELLWETHER_PASSWORD_FILE")
                : passwordFile;
        if (name.isEmpty() && file != null)
            throw new Failure(Exit.USAGE, "a password needs a user: add --user NAME");
        var local = LocalNodes.find(NodeUrl.addresses(wanted), variables);
        var here = local == null ? null : local.files().reachable();
        var node = here == null ? Addresses.DEFAULT_HTTP : here;
        boolean isImplicit = authorities == null && name.isEmpty();
        if (authorities == null && local != null)
            authorities = local.dir().resolve(AccessFiles.AUTHORITIES);
        var caKey = path(variables, "BELLWETHER_CA_KEY_FILE");
        if (isImplicit && local == null && caKey != null) {
            // The variable may be meant for `bell serve`, so insecure clusters stay reachable.
            return new ClientLogin(node, Credentials.ofAuthority(SecretFiles.readAuthority(caKey))
                    .allowing(plaintextFor(wanted)), null, name);
        }
        if (isImplicit) return new ClientLogin(node, implicit(local, wanted), authorities, name);
        var tls = authorities == null ? ClientTls.ofPublicAuthorities() : trusting(authorities);
        return new ClientLogin(node, name.isEmpty()
                ? Credentials.withoutLogin(tls)
                : Credentials.ofUser(tls, name, passwords(name, file)), authorities, name);
    }

    /// Returns the credentials of a user that has given no option for them.
    private static Credentials implicit(@Nullable LocalNode local, List<NodeUrl> wanted) {
        if (local != null) return ofNode(local).allowing(plaintextFor(wanted));
        return NodeUrl.demandTls(wanted)
                ? Credentials.withoutLogin(ClientTls.ofPublicAuthorities())
                : Credentials.NONE;
    }

    private static Plaintext plaintextFor(List<NodeUrl> wanted) {
        if (NodeUrl.demandTls(wanted)) return Plaintext.NEVER;
        return NodeUrl.waiveTls(wanted) ? Plaintext.ANYWHERE : Plaintext.ON_LOOPBACK;
    }

    public static Credentials ofNode(@Nullable LocalNode local) {
        try {
            return local == null ? Credentials.NONE : Credentials.ofNode(local.files());
        } catch (IllegalArgumentException garbled) {
            throw new Failure(Exit.USAGE,
                    AccessFiles.AUTHORITIES + " in the node's data directory: "
                            + garbled.getMessage() + "; the node writes it again when it starts");
        }
    }

    private static @Nullable Path path(Map<String, String> variables, String name) {
        var value = EnvironmentVariables.get(variables, name);
        return value.isEmpty() ? null : Path.of(value);
    }

    /// @throws Failure if the file has no certificates
    public static ClientTls trusting(Path file) {
        try {
            return ClientTls.trusting(Pem.readFile(file));
        } catch (IOException broken) {
            throw new Failure(Exit.USAGE, "cannot read " + file + ": " + FailureReason.of(broken));
        } catch (IllegalArgumentException garbled) {
            throw new Failure(Exit.USAGE, file + ": " + garbled.getMessage());
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console without a terminal.
    private static byte[][] passwords(String user, @Nullable Path file) {
        if (file != null) {
            return PasswordFile.spellings(file).stream().map(each -> each.getBytes(UTF_8))
                    .toArray(byte[][]::new);
        }
        var console = System.console();
        var typed = console == null || !console.isTerminal()
                ? null
                : console.readPassword("password of %s: ", user);
        if (typed == null)
            throw new Failure(Exit.USAGE, "the password is missing: add --password-file FILE");
        return new byte[][]{new String(typed).getBytes(UTF_8)};
    }
}
