package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.bellwether.api.Address;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.SecuritySettings;
import org.jspecify.annotations.Nullable;

/// The files with which `bell` logs in to a secure node on the same machine. The node keeps them in its data directory.
///
/// @param authorities the certificates to trust, PEM
/// @param token       password of [ClusterSecurity#NODE_USER]
/// @param http        where the node listens for HTTP clients; null if it does not
public record AccessFiles(String authorities, String token, @Nullable Address http) {
    /// Users copy this file to their clients.
    public static final String AUTHORITIES = "ca.pem";
    private static final String TOKEN = "node.token";
    private static final String HTTP = "node.http";

    public static AccessFiles of(SecuritySettings settings, Address http) {
        return new AccessFiles(
                settings.authorities().stream().map(Authority::certificatePem)
                        .collect(Collectors.joining()),
                // All nodes accept the token of the older authority, until they all have the newer.
                ClusterSecurity.nodeToken(settings.authority()), http.port() == 0 ? null : http);
    }

    public static boolean exist(Path dir) {
        return Files.exists(dir.resolve(AUTHORITIES)) && Files.exists(dir.resolve(TOKEN));
    }

    /// Returns null if there are no such files.
    ///
    /// @throws IOException if they cannot be read, for example by this user
    public static @Nullable AccessFiles read(Path dir) throws IOException {
        try {
            var authorities = readText(dir.resolve(AUTHORITIES));
            var token = readText(dir.resolve(TOKEN)).strip();
            return new AccessFiles(authorities, token, readAddress(dir.resolve(HTTP)));
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    private static String readText(Path file) throws IOException {
        try {
            return Files.readString(file, US_ASCII);
        } catch (CharacterCodingException notText) {
            throw new IOException(file + " is corrupt", notText);
        }
    }

    private static @Nullable Address readAddress(Path file) throws IOException {
        try {
            return Address.parse(readText(file).strip());
        } catch (NoSuchFileException none) {
            return null;
        } catch (IllegalArgumentException garbled) {
            throw new IOException(file + ": " + garbled.getMessage(), garbled);
        }
    }

    /// Returns the value of the HTTP header with the node's login.
    public String authorization() {
        return ClusterSecurity.nodeAuthorization(token);
    }

    /// Returns where programs on this machine reach the node; null if it has no HTTP port.
    public @Nullable Address reachable() {
        if (http == null) return null;
        return switch (http.host()) {
            case "0.0.0.0" -> new Address("127.0.0.1", http.port());
            case "::" -> new Address("::1", http.port());
            default -> http;
        };
    }

    /// Writes the files that have changed.
    public void write(Path dir) throws IOException {
        writeCertificates(dir.resolve(AUTHORITIES), authorities);
        replace(dir.resolve(TOKEN), line(token));
        if (http != null) replace(dir.resolve(HTTP), line(http.toString()));
    }

    /// Certificates are no secret, so a copy of the file can be read by every user.
    public static void writeCertificates(Path file, String pem) throws IOException {
        replace(file, pem.getBytes(US_ASCII));
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix"))
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static byte[] line(String text) {
        return (text + "\n").getBytes(US_ASCII);
    }

    private static void replace(Path file, byte[] content) throws IOException {
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content))
            AtomicFile.replace(file, content);
    }

    /// Without the token.
    @Override
    public String toString() {
        return "AccessFiles[" + http + "]";
    }
}
