package org.bellwether.frontend.tls;

import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operator's certificate for clients, such as one of a public authority. Files that are changed are loaded again, as soon
/// as a client can connect with them. Until then the earlier ones stay in use.
public final class CertificateFiles {
    private static final Logger log = LoggerFactory.getLogger(CertificateFiles.class);

    private final Path certificateFile;
    private final Path keyFile;
    private volatile Loaded loaded;
    private volatile @Nullable String problem;

    /// @param content of both files
    private record Loaded(List<String> content, ServerIdentity identity,
            List<X509Certificate> chain) {}

    /// @param certificateFile PEM: the certificate, then those of intermediate authorities
    /// @param keyFile         PEM, without a passphrase; it may be the same file
    /// @throws IOException if the files cannot be read or used; the message names them
    public CertificateFiles(Path certificateFile, Path keyFile) throws IOException {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        this.loaded = load(read());
    }

    ServerIdentity identity() {
        return loaded.identity();
    }

    /// Fails with the problem that the last [#reload] has found.
    void check() throws IOException {
        var found = problem;
        if (found != null) throw new IOException(found);
    }

    /// Called on one thread at a time, off the event loop.
    void reload(long nowMillis) {
        try {
            var content = read();
            if (!content.equals(loaded.content())) {
                loaded = load(content);
                log.info("loaded the new certificate in {}", certificateFile);
            }
            problem = CertificateExpiry.ofChain(loaded.chain(), certificateFile,
                    Instant.ofEpochMilli(nowMillis));
        } catch (IOException unfit) {
            problem = unfit.getMessage() + "; the earlier certificate stays in use";
        }
    }

    private List<String> read() throws IOException {
        try {
            return List.of(Pem.readFile(certificateFile), Pem.readFile(keyFile));
        } catch (NoSuchFileException missing) {
            throw new IOException("there is no file " + missing.getFile(), missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("this user may not read " + denied.getFile(), denied);
        }
    }

    private Loaded load(List<String> content) throws IOException {
        var chain = parse(certificateFile, content.getFirst()).certificates();
        var key = parse(keyFile, content.getLast()).key();
        if (chain.isEmpty()) throw new IOException("there is no certificate in " + certificateFile);
        if (key == null)
            throw new IOException("there is no private key without a passphrase in " + keyFile);
        try {
            if (!Pem.belongsTo(key, chain.getFirst())) {
                throw new IOException("the key in " + keyFile
                        + " does not belong to the first certificate in " + certificateFile);
            }
            return new Loaded(content, serve(key, chain.toArray(X509Certificate[]::new)), chain);
        } catch (GeneralSecurityException unsupported) {
            throw new IOException("cannot sign with the " + key.getAlgorithm() + " key in "
                    + keyFile + "; use RSA, Ed25519, or EC on P-256, P-384 or P-521", unsupported);
        } catch (SSLException unfit) {
            throw new IOException("clients cannot connect with the certificates in "
                    + certificateFile + ": "
                    + Objects.requireNonNullElse(unfit.getCause(), unfit).getMessage(), unfit);
        }
    }

    /// Java's own TLS is slower, but signs with more kinds of keys, such as Ed25519.
    private static ServerIdentity serve(PrivateKey key, X509Certificate... chain)
            throws SSLException {
        try {
            return tried(new ServerIdentity(TlsContexts.PROVIDER, key, chain));
        } catch (SSLException unfit) {
            if (TlsContexts.PROVIDER == SslProvider.JDK) throw unfit;
            return tried(new ServerIdentity(SslProvider.JDK, key, chain));
        }
    }

    private static ServerIdentity tried(ServerIdentity identity) throws SSLException {
        TrialHandshake.perform(identity.context(TlsProfile.PLAIN));
        return identity;
    }

    private static Pem parse(Path file, String content) throws IOException {
        try {
            return Pem.parse(content);
        } catch (IllegalArgumentException garbled) {
            throw new IOException(file + ": " + garbled.getMessage(), garbled);
        }
    }
}
