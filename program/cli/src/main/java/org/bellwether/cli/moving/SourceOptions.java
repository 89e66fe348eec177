package org.bellwether.cli.moving;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.login.LoginOptions;
import org.bellwether.daemon.options.PasswordFile;
import org.bellwether.daemon.options.PemFiles;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.etcd.importing.GatewayClient;
import org.bellwether.transfer.importing.source.RedisSource;
import org.bellwether.transfer.resp.RedisUrl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How `bell import` connects to its source.
final class SourceOptions {
    @Option(names = "--source-password-file", paramLabel = "FILE",
            description = "Read the source's password from the first line of this file.")
    private @Nullable Path passwordFile;

    @Option(names = "--source-ca", paramLabel = "FILE",
            description = "For rediss:// and etcds://: CA certificates to verify the source (default: the public CAs).")
    private @Nullable Path ca;

    @Option(names = "--source-cert", paramLabel = "FILE",
            description = "For rediss:// and etcds://: client certificate for mutual TLS.")
    private @Nullable Path certificate;

    @Option(names = "--source-key", paramLabel = "FILE",
            description = "Private key of --source-cert (default: in the same file).")
    private @Nullable Path key;

    @Option(names = "--spool", paramLabel = "DIR",
            description = "Directory that buffers the source's snapshot or standard input, and in which the keys are sorted (default: the temporary directory).")
    private Path spool = Path.of(System.getProperty("java.io.tmpdir"));

    static RedisUrl parse(String url) {
        try {
            return RedisUrl.parse(url);
        } catch (IllegalArgumentException invalid) {
            throw new Failure(Exit.USAGE, String.valueOf(invalid.getMessage()));
        }
    }

    Path spool() {
        return spool;
    }

    private ClientTls tls() {
        var trust = ca == null ? ClientTls.ofPublicAuthorities() : LoginOptions.trusting(ca);
        return certificate == null
                ? trust
                : trust.showing(PemFiles.key(key == null ? certificate : key),
                        PemFiles.certificates(certificate));
    }

    GatewayClient connect(EtcdUrl url) {
        var tls = url.hasTls() ? tls() : null;
        var passwords = passwordFile == null
                ? List.of(url.password())
                : PasswordFile.spellings(passwordFile);
        return new GatewayClient(url.hosts(), tls, url.user().isEmpty()
                ? List.of()
                : passwords.stream().map(password -> Map.entry(url.user(), password)).toList());
    }

    RedisSource connect(RedisUrl url) {
        var tls = url.hasTls() ? ClusterPorts.tlsOf(tls()) : null;
        return new RedisSource(passwordFile == null
                ? url
                : url.withPassword(Bytes.utf8(PasswordFile.spellings(passwordFile).getFirst())),
                tls);
    }
}
