package io.ashlar.stores;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.BucketSettings;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.ObjectStores;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Opens buckets of Amazon S3 and of compatible servers, with the settings that AWS tools share:
 * environment variables and the files in {@code ~/.aws}. The EC2 instance metadata service is
 * contacted only with {@code AWS_EC2_METADATA_DISABLED=false}.
 */
public final class S3Stores implements ObjectStores {

    private static final int CONNECTIONS = 64;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, String> environment;
    private final RetryLimits limits;
    private final Consumer<String> warnings;

    /** For {@link java.util.ServiceLoader}. */
    public S3Stores() {
        this(
                System.getenv(),
                RetryLimits.DEFAULT,
                line -> System.err.println("ashlar: warning: " + line.replaceAll("\\s+", " ")));
    }

    S3Stores(Map<String, String> environment, RetryLimits limits, Consumer<String> warnings) {
        this.environment = environment;
        this.limits = limits;
        this.warnings = warnings;
    }

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public ObjectStore open(URI address) {
        return open(address, new AwsSettings(environment));
    }

    @Override
    public ObjectStore open(URI address, BucketSettings settings) {
        return open(address, AwsSettings.of(settings, environment));
    }

    private ObjectStore open(URI address, AwsSettings settings) {
        String bucket = address.getAuthority();
        if (bucket == null || bucket.isEmpty()) {
            throw new IllegalArgumentException("no bucket is named");
        }
        String path = Objects.requireNonNullElse(address.getPath(), "").replaceAll("^/+|/+$", "");

        settings.warnings().forEach(warnings);
        hideUnparsableFilesFromSdk();
        // This property applies to the clients that the SDK builds internally, such as the one for
        // single sign-on.
        System.setProperty(
                SdkSystemSetting.AWS_EC2_METADATA_DISABLED.property(),
                Boolean.toString(!settings.instanceMetadata()));

        OptionalInt maxAttempts = settings.maxAttempts();
        Region region = region(settings);
        Proxies proxies = new Proxies(settings);
        S3Failures failures =
                new S3Failures(bucket, serverName(settings, bucket, region, proxies), region.id());
        SdkHttpClient http = http(settings, proxies);
        Credentials credentials = new Credentials(new CredentialSources(settings, region, http));
        try {
            return new S3Store(
                    client(settings, region, credentials, http),
                    http,
                    new Retries(limits, maxAttempts, failures, credentials::invalidate, warnings),
                    bucket,
                    path.isEmpty() ? "" : path + "/");
        } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
            http.close();
            throw new StorageException(
                    ErrorCode.INVALID, "an AWS setting is not valid: " + e.getMessage(), e);
        }
    }

    /**
     * The SDK parses the original files for every client, even one that is given other profiles,
     * and fails on much that {@link ProfileText} accepts. Files that it can parse stay visible,
     * because its internal clients have no other source of settings.
     */
    private static void hideUnparsableFilesFromSdk() {
        try {
            ProfileFile.defaultProfileFile();
        } catch (IllegalArgumentException | IllegalStateException _) {
            System.setProperty(ProfileFileSystemSetting.AWS_CONFIG_FILE.property(), "/dev/null");
            System.setProperty(
                    ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE.property(), "/dev/null");
        }
    }

    /** The server and the route to it, for messages. */
    private static String serverName(
            AwsSettings settings, String bucket, Region region, Proxies proxies) {
        Optional<URI> endpoint = settings.endpoint("s3");
        String host = endpoint.map(URI::getHost).orElse("s3." + region + ".amazonaws.com");
        return endpoint.map(URI::toString).orElse("Amazon S3 in " + region)
                + proxies.describe(
                        endpoint.map(URI::getScheme).orElse("https").toLowerCase(Locale.ROOT),
                        settings.pathStyle() ? host : bucket + "." + host);
    }

    private static Region region(AwsSettings settings) {
        Optional<String> named = settings.region().map(String::strip);
        if (named.isPresent() && !named.get().isEmpty()) {
            return Region.of(named.get());
        }
        if (!settings.instanceMetadata()) {
            return Region.US_EAST_1;
        }
        try {
            return new InstanceProfileRegionProvider().getRegion();
        } catch (SdkException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the instance metadata service names no region; set AWS_REGION ("
                            + e.getMessage()
                            + ")",
                    e);
        }
    }

    private SdkHttpClient http(AwsSettings settings, Proxies proxies) {
        TrustManager[] trust = TrustedCertificates.of(settings);
        return proxies.configure(Apache5HttpClient.builder())
                .maxConnections(CONNECTIONS)
                .connectionTimeout(CONNECT_TIMEOUT)
                .connectionAcquisitionTimeout(limits.stall())
                .socketTimeout(limits.stall())
                .tlsTrustManagersProvider(() -> trust)
                .build();
    }

    private static S3Client client(
            AwsSettings settings, Region region, Credentials credentials, SdkHttpClient http) {
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClient(http)
                        .credentialsProvider(credentials)
                        .region(region)
                        .defaultsMode(DefaultsMode.STANDARD)
                        .forcePathStyle(settings.pathStyle())
                        // Some servers support neither chunked encoding nor the newer checksums.
                        .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        .addPlugin(LegacyMd5Plugin.create())
                        .overrideConfiguration(client ->
                                client.defaultProfileFile(settings.files())
                                        .defaultProfileName(settings.profileName())
                                        .retryStrategy(AwsRetryStrategy.doNotRetry())
                                        .addExecutionInterceptor(new Attempt.Observer()));
        settings.endpoint("s3").ifPresent(builder::endpointOverride);
        return builder.build();
    }
}
