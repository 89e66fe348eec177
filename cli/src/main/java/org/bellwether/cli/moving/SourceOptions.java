package org.bellwether.cli.moving;

import java.nio.file.Path;
import org.bellwether.api.Bytes;
import org.bellwether.archive.importing.RedisSource;
import org.bellwether.archive.resp.RedisUrl;
import org.bellwether.cli.login.LoginOptions;
import org.bellwether.cli.options.PasswordFile;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.tls.ClientTls;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How `bell import` connects to its source.
final class SourceOptions {
    @Option(names = "--source-password-file", paramLabel = "FILE",
            description = "The first line of this file is the source's password. Unlike a password in the URL, it does not show in the list of processes.")
    private @Nullable Path passwordFile;

    @Option(names = "--source-ca", paramLabel = "FILE",
            description = "For rediss://: the certificates that the source's must be signed by (default: the public authorities).")
    private @Nullable Path ca;

    @Option(names = "--spool", paramLabel = "DIR",
            description = "Where the source's snapshot waits until it is written (default: the folder for temporary files).")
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

    RedisSource connect(RedisUrl url) {
        var tls = ClusterPorts
                .tlsOf(ca == null ? ClientTls.ofPublicAuthorities() : LoginOptions.trusting(ca));
        return new RedisSource(passwordFile == null
                ? url
                : url.withPassword(Bytes.utf8(PasswordFile.spellings(passwordFile).getFirst())),
                tls);
    }
}
