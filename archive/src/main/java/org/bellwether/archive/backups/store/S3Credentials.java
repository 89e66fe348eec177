package org.bellwether.archive.backups.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// The first provider of the SDK's default chain that has credentials. That chain reports its
/// failures only in one text, which can quote secrets, so this class tries the providers itself.
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    private final CredentialSource source;
    private final AwsCredentialsProvider provider;
    /// Of the configured sources before this one.
    private final List<String> failures;

    private enum CredentialSource {
        PROPERTIES("the system properties"), KEYS("the environment"), WEB_IDENTITY(
                "the web identity (AWS_WEB_IDENTITY_TOKEN_FILE)"), PROFILE(
                        "the AWS profile"), CONTAINER(
                                "the pod identity or task role (AWS_CONTAINER_CREDENTIALS_*)"), INSTANCE(
                                        "the EC2 instance role");

        private final String label;

        CredentialSource(String label) {
            this.label = label;
        }

        AwsCredentialsProvider newProvider() {
            return switch (this) {
                case PROPERTIES -> SystemPropertyCredentialsProvider.create();
                case KEYS -> EnvironmentVariableCredentialsProvider.create();
                case WEB_IDENTITY -> WebIdentityTokenFileCredentialsProvider.create();
                case PROFILE -> ProfileCredentialsProvider.create();
                case CONTAINER -> ContainerCredentialsProvider.builder().build();
                case INSTANCE -> InstanceProfileCredentialsProvider.create();
            };
        }

        /// Returns why this source has failed; null if it is not configured.
        @Nullable
        String explain(RuntimeException failed, Predicate<String> isSet) {
            var text = String.valueOf(failed.getMessage());
            var reason = S3Failures.reasonOf(failed);
            return switch (this) {
                case PROPERTIES -> null;
                case KEYS -> isSet.test("AWS_ACCESS_KEY_ID") || isSet.test("AWS_SECRET_ACCESS_KEY")
                        ? "it has only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                        : null;
                case WEB_IDENTITY -> {
                    if (!isSet.test("AWS_WEB_IDENTITY_TOKEN_FILE")) yield null;
                    yield isSet.test("AWS_ROLE_ARN") ? reason : "AWS_ROLE_ARN is not set";
                }
                case PROFILE -> {
                    if (text.contains("must be on the class path")) {
                        yield "SSO and `aws login` are not supported; set the variables from"
                                + " `aws configure export-credentials --format env`";
                    }
                    if (!text.contains("contained no credentials")) yield reason;
                    yield isSet.test("AWS_PROFILE") ? "AWS_PROFILE has no credentials" : null;
                }
                case CONTAINER -> isSet.test("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                        || isSet.test("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") ? reason : null;
                case INSTANCE -> text.contains("have been disabled") ? null : reason;
            };
        }
    }

    private S3Credentials(CredentialSource source, List<String> failures) {
        this.source = source;
        this.provider = source.newProvider();
        this.failures = List.copyOf(failures);
    }

    static S3Credentials find(Map<String, String> environment) throws ObjectStoreException {
        var failures = new ArrayList<String>();
        for (var source : CredentialSource.values()) {
            S3Credentials found = null;
            try {
                found = new S3Credentials(source, failures);
                found.provider.resolveCredentials();
                return found;
            } catch (RuntimeException failed) {
                if (found != null) found.close();
                if (source == CredentialSource.INSTANCE && failures.isEmpty()) {
                    failures.add("set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,"
                            + " or give the machine a role");
                }
                var why = source.explain(failed,
                        name -> !environment.getOrDefault(name, "").isBlank());
                if (why != null) failures.add(source.label + " failed: " + why);
            }
        }
        throw new ObjectStoreException(
                "there are no credentials for S3: " + String.join("; ", failures));
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return provider.resolveCredentials();
        } catch (RuntimeException failed) {
            var why = source.label + " failed: " + S3Failures.reasonOf(failed);
            throw SdkClientException.create(why, new ObjectStoreException(why));
        }
    }

    /// Says where the credentials come from. A pod whose own role fails gets that of its machine.
    String origin() {
        return "credentials from " + source.label
                + (failures.isEmpty() ? "" : ", because " + String.join("; ", failures));
    }

    @Override
    public void close() {
        if (provider instanceof SdkAutoCloseable closeable) closeable.close();
    }
}
