package org.bellwether.archive.backups.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.paginators.ListObjectsV2Iterable;

/// Objects in a bucket of S3, or of a compatible service.
///
/// It uses only what those services have in common: `Content-MD5` in place of the SDK's newer
/// checksums, no chunked bodies, no conditional writes, and one request for each deletion.
final class S3Objects implements ObjectStore {
    /// Objects are read in ranges, so a slow reader holds no connection, and the SDK can repeat a request.
    private static final int RANGE_BYTES = 4 << 20;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    private final ArchiveLocation.Bucket bucket;
    private final S3Client client;
    private final DefaultCredentialsProvider credentials;

    private S3Objects(ArchiveLocation.Bucket bucket, S3Client client,
            DefaultCredentialsProvider credentials) {
        this.bucket = bucket;
        this.client = client;
        this.credentials = credentials;
    }

    static ObjectStore open(ArchiveLocation.Bucket bucket) throws ObjectStoreException {
        var region = regionOf(bucket);
        var http = UrlConnectionHttpClient.builder().connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(SILENCE_MAX);
        if (bucket.endpoint() == null || bucket.endpoint().getScheme().equals("https"))
            CaBundle.addTo(http);
        var credentials = DefaultCredentialsProvider.builder().build();
        try {
            credentials.resolveCredentials();
        } catch (RuntimeException absent) {
            credentials.close();
            throw new ObjectStoreException(
                    "there are no credentials for S3: set AWS_ACCESS_KEY_ID and"
                            + " AWS_SECRET_ACCESS_KEY, or give the machine a role");
        }
        var builder = S3Client.builder()
                .httpClientBuilder(http)
                .region(region).forcePathStyle(bucket.isPathStyle())
                .credentialsProvider(credentials)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(REQUEST_TIMEOUT));
        if (bucket.endpoint() != null) builder.endpointOverride(bucket.endpoint());
        return new S3Objects(bucket, builder.build(), credentials);
    }

    private static Region regionOf(ArchiveLocation.Bucket bucket) throws ObjectStoreException {
        if (bucket.region() != null) return Region.of(bucket.region());
        if (bucket.endpoint() != null) return Region.US_EAST_1;
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkException unknown) {
            throw new ObjectStoreException("the region of the bucket " + bucket.name()
                    + " is unknown: add ?region=NAME to its URL");
        }
    }

    /// Makes requests about a key or a prefix.
    <T> T attempt(String action, String key, Function<S3Client, T> requests)
            throws ObjectStoreException {
        try {
            return requests.apply(client);
        } catch (SdkException | UncheckedIOException | IllegalArgumentException failed) {
            throw new ObjectStoreException(
                    "cannot " + action + " s3://" + bucket.name() + "/" + key + ": "
                            + reason(failed));
        }
    }

    /// The texts of the service and of the SDK are left out, because they can quote credentials.
    private static String reason(Exception failed) {
        if (failed instanceof AwsServiceException refused) {
            var details = refused.awsErrorDetails();
            var code = details == null ? "" : Objects.toString(details.errorCode(), "");
            return "HTTP " + refused.statusCode() + (code.matches("\\w{1,60}") ? " " + code : "");
        }
        Throwable root = failed;
        while (root.getCause() != null)
            root = root.getCause();
        if (root instanceof CertPathBuilderException) {
            return "the server's certificate is from an unknown CA; set " + CaBundle.VARIABLE
                    + " to the PEM file of that CA";
        }
        var kind = root.getClass().getSimpleName();
        return (root instanceof IOException || root instanceof CertificateException)
                && root.getMessage() != null
                        ? root.getMessage() + " (" + kind + ")"
                        : kind;
    }

    private String keyOf(String folder, String name) {
        return bucket.prefix() + folder + "/" + name;
    }

    private ListObjectsV2Iterable pages(String prefix, @Nullable String after) {
        return client.listObjectsV2Paginator(
                list -> list.bucket(bucket.name()).prefix(prefix).startAfter(after).delimiter("/"));
    }

    @Override
    public List<String> folders() throws IOException {
        var prefix = bucket.prefix();
        return attempt("list", prefix, _ -> pages(prefix, null).commonPrefixes().stream()
                .map(folder -> folder.prefix().substring(prefix.length()).replace("/", ""))
                .toList());
    }

    @Override
    public void list(String folder, String prefix, String after, ObjLongConsumer<String> objects)
            throws IOException {
        var path = keyOf(folder, "");
        attempt("list", path, _ -> {
            for (var object : pages(path + prefix, after.isEmpty() ? null : path + after)
                    .contents())
                objects.accept(object.key().substring(path.length()), object.size());
            return path;
        });
    }

    @Override
    public InputStream open(String folder, String name) {
        var key = keyOf(folder, name);
        return new PieceInput() {
            private long offset;

            @Override
            protected byte[] nextPiece() throws IOException {
                if (offset % RANGE_BYTES != 0) return new byte[0];
                var bytes = attempt("read", key, _ -> range(key, offset));
                offset += bytes.length;
                return bytes;
            }
        };
    }

    private byte[] range(String key, long offset) {
        try {
            var answer = client.getObjectAsBytes(get -> get.bucket(bucket.name()).key(key)
                    .range("bytes=" + offset + "-" + (offset + RANGE_BYTES - 1)));
            var bytes = answer.asByteArrayUnsafe();
            var announced = answer.response().contentLength();
            if (announced != null && announced != bytes.length)
                throw new UncheckedIOException(new EOFException("the answer is cut short"));
            return bytes;
        } catch (S3Exception refused) {
            if (refused.statusCode() == RANGE_NOT_SATISFIABLE) return new byte[0];
            throw refused;
        }
    }

    @Override
    public NewObject create(String folder, String name) {
        return new S3Upload(this, bucket, keyOf(folder, name));
    }

    @Override
    public void delete(String folder, String name) throws IOException {
        var key = keyOf(folder, name);
        attempt("delete", key, s3 -> s3.deleteObject(it -> it.bucket(bucket.name()).key(key)));
    }

    @Override
    public void deleteUnfinished(String folder, Predicate<String> names) throws IOException {
        var prefix = keyOf(folder, "");
        // One page has 1,000 uploads. The next call gets the rest.
        var uploads = attempt("list the uploads to", prefix,
                s3 -> s3.listMultipartUploads(it -> it.bucket(bucket.name()).prefix(prefix))
                        .uploads());
        for (var upload : uploads) {
            var key = upload.key();
            if (key.startsWith(prefix) && names.test(key.substring(prefix.length())))
                abort(key, upload.uploadId());
        }
    }

    void abort(String key, String upload) throws ObjectStoreException {
        attempt("abort the upload of", key,
                s3 -> s3.abortMultipartUpload(
                        it -> it.bucket(bucket.name()).key(key).uploadId(upload)));
    }

    @Override
    public void close() {
        client.close();
        credentials.close();
    }
}
