package org.bellwether.tests.backup;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bellwether.transport.Ports;

/// As much of S3 as backups need, over TLS with a private CA. Its policy demands server-side encryption
/// with one KMS key.
final class StrictBucket implements AutoCloseable {
    static final String KMS_KEY = "arn:aws:kms:us-east-1:111122223333:alias/backups";
    private static final String SSE = "x-amz-server-side-encryption";
    private static final String PASSWORD = "password";

    final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
    final Path caFile;
    final AtomicInteger multipartUploads = new AtomicInteger();
    final int port = Ports.row(1);
    /// The keys of the full backups whose reads have got `SlowDown`.
    final Set<String> throttled = ConcurrentHashMap.newKeySet();
    volatile boolean throttlesBackupReads;
    volatile boolean hangs;
    volatile boolean refusesFullBackups;
    private final Map<String, ByteArrayOutputStream> uploads = new HashMap<>();
    private final HttpsServer server;

    StrictBucket(Path dir) throws IOException, GeneralSecurityException {
        var file = dir.resolve("bucket.p12");
        createKey(file, "-alias ca -dname CN=ca -ext bc:c");
        createKey(file, "-alias own -dname CN=bucket -signer ca -ext san=ip:127.0.0.1");
        var keys = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        caFile = Files.writeString(dir.resolve("ca.pem"), "-----BEGIN CERTIFICATE-----\r\n"
                + Base64.getMimeEncoder().encodeToString(keys.getCertificate("ca").getEncoded())
                + "\r\n-----END CERTIFICATE-----\r\n", UTF_16);
        keys.deleteEntry("ca");
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        var tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                0, "/", this::serve);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.start();
    }

    private static void createKey(Path file, String options) throws IOException {
        var command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool",
                "-genkeypair", "-keyalg", "EC", "-keystore", file.toString(), "-storepass",
                PASSWORD));
        command.addAll(List.of(options.split(" ", -1)));
        assertEquals(0, new ProcessBuilder(command).start().onExit().join().exitValue());
    }

    String url() {
        return "s3://bucket/shop?region=us-east-1&endpoint=https://127.0.0.1:" + port;
    }

    private void serve(HttpExchange exchange) throws IOException {
        var body = exchange.getRequestBody().readAllBytes();
        if (hangs) return;
        var key = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
        var query = new HashMap<String, String>();
        for (var pair : Objects.toString(exchange.getRequestURI().getQuery(), "").split("&", -1))
            query.put(pair.replaceFirst("=.*", ""), pair.replaceFirst("[^=]*=?", ""));
        var request = exchange.getRequestMethod()
                + (query.containsKey("uploadId") ? " upload" : "");
        var headers = exchange.getRequestHeaders();
        boolean isAllowed = request.equals("PUT") || request.equals("POST")
                ? "aws:kms".equals(headers.getFirst(SSE))
                        && KMS_KEY.equals(headers.getFirst(SSE + "-aws-kms-key-id"))
                        && !(refusesFullBackups && key.contains("/full-"))
                : !headers.containsKey(SSE);
        if (!isAllowed) {
            answer(exchange, 403, "<Error><Code>AccessDenied</Code></Error>".getBytes(UTF_8));
        } else if (!request.equals("GET")) {
            answer(exchange, 200, change(request, key, body).getBytes(UTF_8));
        } else if (key.isEmpty()) {
            answer(exchange, 200, list(query).getBytes(UTF_8));
        } else if (throttlesBackupReads && key.contains("/full-")) {
            throttled.add(key);
            answer(exchange, 503, "<Error><Code>SlowDown</Code></Error>".getBytes(UTF_8));
        } else {
            var range = headers.getFirst("Range").split("[=-]", -1);
            var object = objects.getOrDefault(key, new byte[0]);
            answer(exchange, objects.containsKey(key) ? 206 : 404, Arrays.copyOfRange(object,
                    Integer.parseInt(range[1]),
                    Math.min(object.length, Integer.parseInt(range[2]) + 1)));
        }
    }

    private String change(String request, String key, byte[] body) {
        switch (request) {
            case "PUT" -> objects.put(key, body);
            case "DELETE" -> objects.remove(key);
            case "POST" -> uploads.put(key, new ByteArrayOutputStream());
            case "PUT upload" -> requireNonNull(uploads.get(key)).writeBytes(body);
            case "POST upload" -> {
                objects.put(key, requireNonNull(uploads.remove(key)).toByteArray());
                multipartUploads.incrementAndGet();
            }
            default -> uploads.remove(key);
        }
        return request.startsWith("POST") ? "<Result><UploadId>1</UploadId></Result>" : "";
    }

    private String list(Map<String, String> query) {
        if (query.containsKey("uploads")) return "<ListMultipartUploadsResult/>";
        var prefix = query.getOrDefault("prefix", "");
        var rows = new TreeSet<String>();
        objects.forEach((key, object) -> {
            if (!key.startsWith(prefix)
                    || key.compareTo(query.getOrDefault("start-after", "")) <= 0)
                return;
            int slash = key.indexOf('/', prefix.length());
            rows.add(slash < 0
                    ? "<Contents><Key>%s</Key><Size>%d</Size></Contents>".formatted(key,
                            object.length)
                    : "<CommonPrefixes><Prefix>%s/</Prefix></CommonPrefixes>"
                            .formatted(key.substring(0, slash)));
        });
        return "<ListBucketResult>" + String.join("", rows) + "</ListBucketResult>";
    }

    private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            if (body.length > 0) exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
