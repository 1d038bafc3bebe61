package io.ashlar.stores;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Classifies the exception of a failed S3 request. The result has an error code and a message, and
 * says whether to retry. The message names the cause and the setting to change.
 *
 * <p>The codes {@code NOT_FOUND}, {@code CORRUPT} and {@code IO} make the caller treat an object as
 * lost. They are therefore used only if the response to a read shows that the object is missing,
 * truncated or unreadable.
 *
 * @param endpoint the server's name as it appears in messages
 */
record S3Failures(String bucket, String endpoint, String region) {

    record Failure(ErrorCode code, String message, boolean isTransient) {}

    private static final String CHECK_ENDPOINT = "check AWS_ENDPOINT_URL or endpoint_url";
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

    private static final Set<Integer> TRANSIENT_STATUS = Set.of(408, 429);
    private static final Set<Integer> PERMANENT_STATUS = Set.of(501, 505, 507);

    /** In addition to the codes that the SDK recognizes as throttling, such as SlowDown. */
    private static final Set<String> TRANSIENT_CODES =
            Set.of(
                    "BadDigest",
                    "IncompleteBody",
                    "InternalError",
                    "KMS.ThrottlingException",
                    "LimitExceededException",
                    "OperationAborted",
                    "PriorRequestNotComplete",
                    "RequestTimeout",
                    "RequestTimeoutException",
                    "XAmzContentSHA256Mismatch");

    private static final Set<String> CREDENTIAL_CODES =
            Set.of("InvalidAccessKeyId", "InvalidToken", "SignatureDoesNotMatch");
    private static final Set<String> REGION_CODES =
            Set.of(
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion",
                    "PermanentRedirect");

    /**
     * Matches the errors of a full store. S3 has no standard error code for that; Garage and
     * Backblaze B2 report it only in the message text.
     */
    private static final Pattern FULL =
            Pattern.compile("quota|storage ?full|storage cap", Pattern.CASE_INSENSITIVE);

    /** Whether the failure is an error response in S3's format. */
    static boolean isS3Error(RuntimeException e) {
        return e instanceof S3Exception error && !code(error).isEmpty();
    }

    /**
     * Whether a write was answered with 501 Not Implemented. Every S3 server implements writes, so
     * a proxy may have sent the request to the wrong backend, and one retry is worthwhile.
     */
    static boolean isUnsupportedWrite(S3Operation operation, RuntimeException e) {
        return operation == S3Operation.WRITE
                && e instanceof S3Exception error
                && error.statusCode() == 501;
    }

    static boolean isExpiredToken(RuntimeException e) {
        return e instanceof S3Exception error
                && Set.of("ExpiredToken", "TokenRefreshRequired").contains(code(error));
    }

    /** S3's name of the error; empty if the response had none. */
    static String code(S3Exception e) {
        return details(e).map(AwsErrorDetails::errorCode).orElse("");
    }

    String describe(S3Operation operation, String key, String cause) {
        return "cannot %s s3://%s/%s: %s".formatted(operation.verb(), bucket, key, cause);
    }

    /**
     * Classifies a failure. An exception that does not indicate a failed request, such as a bug, is
     * rethrown.
     *
     * @param sent whether the SDK began to send the request
     * @param answered whether the endpoint has ever answered as an S3 server
     */
    Failure classify(
            S3Operation operation, String key, RuntimeException e, boolean sent, boolean answered) {
        Failure cause =
                switch (e) {
                    case S3Exception error -> response(operation, error, answered);
                    case StorageException found ->
                            permanent(found.code(), String.valueOf(found.getMessage()));
                    case Credentials.Unavailable _ ->
                            unavailable(
                                    "no AWS credentials: " + e.getMessage(),
                                    answered || isThrottling(e));
                    case Attempt.Stalled _, UncheckedIOException _ -> network(e, answered);
                    case SdkException _ when sent -> network(e, answered);
                    case SdkException _, IllegalArgumentException _ ->
                            permanent(
                                    ErrorCode.INVALID,
                                    "the bucket's name, the region or the endpoint is not valid: "
                                            + e.getMessage());
                    default -> throw e;
                };
        return new Failure(
                cause.code(), describe(operation, key, cause.message()), cause.isTransient());
    }

    private Failure network(RuntimeException e, boolean answered) {
        Throwable root = causes(e).toList().getLast();
        String reason = Objects.requireNonNullElse(root.getMessage(), root.toString());
        if (has(e, CertificateException.class) || has(e, SSLPeerUnverifiedException.class)) {
            return refused(
                    "the certificate of %s is not trusted (%s); name its authority in AWS_CA_BUNDLE or ca_bundle, and check the endpoint's host name"
                            .formatted(endpoint, reason));
        }
        if (has(e, UnknownHostException.class)) {
            return unavailable(
                    "the host of %s is unknown (%s); %s, and the region"
                            .formatted(endpoint, reason, CHECK_ENDPOINT),
                    true);
        }
        if (answered) {
            return unavailable("%s failed (%s)".formatted(endpoint, reason), true);
        }
        return unavailable(
                "%s does not answer%s (%s); %s"
                        .formatted(
                                endpoint,
                                has(e, SSLException.class) ? " with TLS" : "",
                                reason,
                                CHECK_ENDPOINT),
                true);
    }

    private Failure response(S3Operation operation, S3Exception e, boolean answered) {
        int status = e.statusCode();
        String code = code(e);
        String text = details(e).map(AwsErrorDetails::errorMessage).orElse("");
        String said =
                "HTTP %s %s%s".formatted(status, code, text.isEmpty() ? "" : ": " + text).strip();
        if (TRANSIENT_STATUS.contains(status)
                || TRANSIENT_CODES.contains(code)
                || isThrottling(e)
                || (status >= 500 && !PERMANENT_STATUS.contains(status))) {
            return unavailable(
                    "%s answers %s%s"
                            .formatted(endpoint, said, answered ? "" : "; " + CHECK_ENDPOINT),
                    true);
        }
        // A request about the lock of a delete marker is answered with MethodNotAllowed.
        if ((operation == S3Operation.READ_LOCK || operation == S3Operation.EXTEND_LOCK)
                && (code.equals("NoSuchKey") || code.equals("MethodNotAllowed"))) {
            return permanent(ErrorCode.NOT_FOUND, "the object does not exist");
        }
        if (operation == S3Operation.READ || operation == S3Operation.READ_VERSION) {
            if (code.equals("NoSuchKey") || code.equals("NoSuchVersion")) {
                return permanent(ErrorCode.NOT_FOUND, "the object does not exist");
            }
            if (status == 416) {
                return permanent(ErrorCode.CORRUPT, S3Bodies.TRUNCATED);
            }
            if (code.equals("InvalidObjectState")) {
                return permanent(
                        ErrorCode.IO,
                        "the object is archived; restore it from its storage class, and remove the"
                                + " lifecycle rule that moved it");
            }
        }
        if (status == 507 || (operation == S3Operation.WRITE && FULL.matcher(said).find())) {
            return permanent(
                    ErrorCode.NO_SPACE, "the store is full or over its quota (%s)".formatted(said));
        }
        if (code.isEmpty() && status == 404 && answered) {
            // A reverse proxy returns a plain 404 while the server behind it restarts.
            return unavailable("%s answers %s".formatted(endpoint, said), true);
        }
        return refused(refusal(operation, e, said));
    }

    private String refusal(S3Operation operation, S3Exception e, String said) {
        String code = code(e);
        Optional<String> bucketRegion =
                header(e, "x-amz-bucket-region").filter(named -> !named.equals(region));
        Optional<Instant> serverTime = skewedServerTime(e);
        if (e.statusCode() == 407) {
            return "%s answers %s; check the user and the password in the proxy's URL"
                    .formatted(endpoint, said);
        }
        if (code.equals("NoSuchBucket")) {
            return "bucket '%s' does not exist at %s; create it, or correct the store's address"
                    .formatted(bucket, endpoint);
        }
        if (code.equals("RequestTimeTooSkewed") || serverTime.isPresent()) {
            return "the clock of this machine differs from the store's%s; set the clock (%s)"
                    .formatted(serverTime.map(time -> ", which shows " + time).orElse(""), said);
        }
        if (isExpiredToken(e)) {
            return "the credentials have expired; renew AWS_SESSION_TOKEN, or use a role, which is renewed (%s)"
                    .formatted(said);
        }
        if (CREDENTIAL_CODES.contains(code)) {
            return "the credentials are refused; check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE (%s)"
                    .formatted(said);
        }
        if (REGION_CODES.contains(code) || bucketRegion.isPresent()) {
            return "the bucket is not in region %s; set AWS_REGION or the profile's region%s (%s)"
                    .formatted(region, bucketRegion.map(named -> " to " + named).orElse(""), said);
        }
        if (code.isEmpty()) {
            return "%s answers %s, which is not an S3 response; %s"
                    .formatted(endpoint, said, CHECK_ENDPOINT);
        }
        if (e.statusCode() == 401 || e.statusCode() == 403) {
            return "access is denied; check the credentials (AWS_ACCESS_KEY_ID or AWS_PROFILE) and their permission %s (%s)"
                    .formatted(operation.permission(), said);
        }
        return "%s answers %s".formatted(endpoint, said);
    }

    /**
     * Returns the server's time if it differs so much from the local clock that the server rejects
     * request signatures.
     */
    private static Optional<Instant> skewedServerTime(S3Exception e) {
        try {
            return header(e, "Date")
                    .filter(_ -> e.statusCode() == 400 || e.statusCode() == 403)
                    .map(date -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from))
                    .filter(time ->
                            Duration.between(time, Instant.now()).abs().compareTo(MAX_CLOCK_SKEW)
                                    > 0);
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static Optional<AwsErrorDetails> details(S3Exception e) {
        return Optional.ofNullable(e.awsErrorDetails());
    }

    private static Optional<String> header(S3Exception e, String name) {
        return details(e)
                .map(AwsErrorDetails::sdkHttpResponse)
                .flatMap(response -> response.firstMatchingHeader(name));
    }

    private static Stream<Throwable> causes(Throwable e) {
        return Stream.iterate(e, Objects::nonNull, Throwable::getCause);
    }

    private static boolean isThrottling(Throwable e) {
        return causes(e)
                .anyMatch(cause ->
                        cause instanceof AwsServiceException error
                                && error.isThrottlingException());
    }

    private static boolean has(Throwable e, Class<? extends Throwable> cause) {
        return causes(e).anyMatch(cause::isInstance);
    }

    private static Failure permanent(ErrorCode code, String message) {
        return new Failure(code, message, false);
    }

    private static Failure refused(String message) {
        return unavailable(message, false);
    }

    private static Failure unavailable(String message, boolean isTransient) {
        return new Failure(ErrorCode.UNAVAILABLE, message, isTransient);
    }
}
