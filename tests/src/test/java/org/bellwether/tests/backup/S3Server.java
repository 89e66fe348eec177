package org.bellwether.tests.backup;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// SeaweedFS on loopback with one bucket, and a relay before it that can fail.
public final class S3Server implements AutoCloseable {
    static final String BUCKET = "backups";
    private static final String PROGRAM = "TEST_WEED";

    private final int ports = Ports.row(9);
    private final Process process;
    private final S3Client client;
    final FailingRelay relay;

    /// Skips the test if the machine lacks the program.
    public S3Server(Path dir) throws IOException {
        var weed = System.getenv(PROGRAM);
        assumeTrue(weed != null, "set " + PROGRAM + " to the path of SeaweedFS's program weed");
        BellProcess.S3_ENVIRONMENT.forEach((name, value) -> System.setProperty(switch (name) {
            case "AWS_ACCESS_KEY_ID" -> "aws.accessKeyId";
            case "AWS_SECRET_ACCESS_KEY" -> "aws.secretAccessKey";
            default -> "aws.disableEc2Metadata";
        }, value));
        var identities = Files.writeString(Files.createDirectories(dir).resolve("s3.json"), """
                {"identities":[{"name":"test","credentials":[{"accessKey":"%s","secretKey":"%s"}],
                "actions":["Admin","Read","Write","List"]}]}""".formatted(
                System.getProperty("aws.accessKeyId"), System.getProperty("aws.secretAccessKey")));
        var command = new ArrayList<>(List.of(weed, "server", "-dir=" + dir, "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=64",
                "-volume.max=100", "-s3", "-s3.port.iceberg=0", "-s3.config=" + identities));
        int port = ports;
        for (var service : List.of("s3", "master", "volume", "filer")) {
            command.add("-" + service + ".port=" + port++);
            command.add("-" + service + ".port.grpc=" + port++);
        }
        relay = new FailingRelay(port, ports);
        client = S3Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder())
                .endpointOverride(URI.create("http://127.0.0.1:" + ports)).region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(SystemPropertyCredentialsProvider.create()).build();
        process = new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true)
                .redirectOutput(dir.resolve("weed.log").toFile()).start();
        try {
            Await.until("SeaweedFS to take a bucket", this::createBucket);
        } catch (AssertionError late) {
            close();
            throw late;
        }
    }

    private boolean createBucket() {
        try {
            client.createBucket(request -> request.bucket(BUCKET));
            return true;
        } catch (SdkException notYet) {
            return false;
        }
    }

    /// Returns the location for nodes, which leads through the relay.
    String failingUrl() {
        return urlWith(ports + 8);
    }

    public String url() {
        return urlWith(ports);
    }

    private static String urlWith(int port) {
        return "s3://" + BUCKET + "/of/test?region=us-east-1&endpoint=http://127.0.0.1:" + port;
    }

    int unfinishedUploads() {
        return client.listMultipartUploads(request -> request.bucket(BUCKET)).uploads().size();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        client.close();
        relay.close();
    }
}
