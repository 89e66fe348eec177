package org.bellwether.tests.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.ClusterSecurity;

/// Searches texts and files, also compressed ones, for known secrets in their usual encodings.
final class SecretSearch {
    /// In the PKCS #8 form of an EC key, the secret number follows the name of the curve.
    private static final int KEY_FROM = 39;
    /// Whole groups of Base64, within the second line of a PEM file.
    private static final int ENCODED_FROM = 48;
    private static final int KEY_TO = 66;

    /// The names of the secrets, by their texts.
    private final Map<String, String> secrets = new LinkedHashMap<>();

    void add(String name, String secret) {
        secrets.put(secret.strip(), name);
    }

    void add(Authority authority) {
        var key = new String(authority.privateKey().array(), ISO_8859_1);
        secrets.put(key.substring(KEY_FROM, KEY_TO), "the CA's key");
        for (var base64 : List.of(Base64.getEncoder(), Base64.getUrlEncoder())) {
            add("the CA's key",
                    base64.encodeToString(
                            key.substring(ENCODED_FROM, KEY_TO).getBytes(ISO_8859_1)));
        }
        add("the password of nodes", ClusterSecurity.nodeToken(authority));
    }

    /// Returns the names of the secrets in a text.
    List<String> findIn(String text) {
        return secrets.keySet().stream().filter(text::contains).map(secrets::get).distinct()
                .toList();
    }

    /// Returns the files below a directory that have a secret, each with its name.
    List<String> findBelow(Path dir) throws IOException {
        var found = new ArrayList<String>();
        try (var paths = Files.walk(dir)) {
            for (var file : paths.filter(Files::isRegularFile).toList()) {
                findIn(unpacked(Files.readAllBytes(file)))
                        .forEach(name -> found.add(dir.relativize(file) + ": " + name));
            }
        }
        return found;
    }

    private static String unpacked(byte[] content) throws IOException {
        var text = new String(content, ISO_8859_1);
        var in = new ByteArrayInputStream(content);
        if (text.startsWith("\u001f\u008b"))
            return unpacked(new GZIPInputStream(in).readAllBytes());
        if (!text.startsWith("PK\u0003\u0004")) return text;
        var entries = new StringBuilder();
        try (var zip = new ZipInputStream(in)) {
            while (zip.getNextEntry() != null)
                entries.append(unpacked(zip.readAllBytes()));
        }
        return entries.toString();
    }
}
