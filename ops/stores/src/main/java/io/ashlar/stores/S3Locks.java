package io.ashlar.stores;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Protection;
import io.ashlar.common.objects.Protection.Kind;
import io.ashlar.common.objects.StoreRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DefaultRetention;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockRetention;
import software.amazon.awssdk.services.s3.model.ObjectLockRule;
import software.amazon.awssdk.services.s3.model.PutObjectRetentionRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Reads a bucket's settings for versioning and Object Lock, and extends the locks of objects.
 *
 * @param seemsUnversioned whether the last write has got no version. Such a bucket has no locks, so
 *     it does not matter if its server rejects requests for these settings
 */
record S3Locks(S3Client client, Retries retries, String bucket, BooleanSupplier seemsUnversioned) {

    Protection protection() {
        try {
            Optional<ObjectLockConfiguration> lock =
                    setting(() ->
                                    client.getObjectLockConfiguration(get -> get.bucket(bucket))
                                            .objectLockConfiguration())
                            .filter(found ->
                                    found.objectLockEnabled() == ObjectLockEnabled.ENABLED);
            if (lock.isEmpty()) {
                return Protection.of(isVersioned() ? Kind.VERSIONS : Kind.NONE);
            }
            return lock.map(ObjectLockConfiguration::rule)
                    .map(ObjectLockRule::defaultRetention)
                    .map(S3Locks::protection)
                    .orElse(Protection.of(Kind.NO_RETENTION));
        } catch (StorageException e) {
            if (StoreRefusal.caused(e)) {
                return Protection.of(Kind.UNKNOWN);
            }
            throw e;
        }
    }

    private static Protection protection(DefaultRetention retention) {
        long days =
                Objects.requireNonNullElse(retention.days(), 0)
                        + 365L * Objects.requireNonNullElse(retention.years(), 0);
        if (days <= 0) {
            return Protection.of(Kind.NO_RETENTION);
        }
        return switch (retention.mode()) {
            case GOVERNANCE -> new Protection(Kind.GOVERNANCE, Duration.ofDays(days));
            case COMPLIANCE -> new Protection(Kind.COMPLIANCE, Duration.ofDays(days));
            case null, default -> Protection.of(Kind.NO_RETENTION);
        };
    }

    boolean isVersioned() {
        return setting(() -> client.getBucketVersioning(get -> get.bucket(bucket)).status())
                .equals(Optional.of(BucketVersioningStatus.ENABLED));
    }

    /** Reads a setting; empty if the bucket does not have it, or the server does not know it. */
    private <T> Optional<T> setting(Supplier<T> request) {
        return retries.run(
                S3Operation.READ_SETTINGS,
                "",
                _ -> {
                    try {
                        return Optional.ofNullable(request.get());
                    } catch (S3Exception e) {
                        if (e.statusCode() == 501
                                || isNotConfigured(e)
                                || seemsUnversioned.getAsBoolean()) {
                            return Optional.<T>empty();
                        }
                        throw e;
                    }
                });
    }

    private static boolean isNotConfigured(S3Exception e) {
        return S3Failures.code(e).contains("ObjectLockConfiguration");
    }

    /**
     * Extends the lock of an object, and returns its earlier end. A lock that is in force keeps its
     * mode, because a server refuses to change that.
     */
    Instant extend(String key, Instant until, Protection protection) {
        Optional<ObjectLockRetention> before = retention(key);
        if (!end(before).isBefore(until)) {
            return end(before);
        }
        String mode =
                before.filter(lock -> lock.retainUntilDate().isAfter(Instant.now()))
                        .map(ObjectLockRetention::modeAsString)
                        .orElse(protection.kind().name());
        PutObjectRetentionRequest request =
                PutObjectRetentionRequest.builder()
                        .bucket(bucket)
                        .key(key)
                        .retention(lock -> lock.mode(mode).retainUntilDate(until))
                        .build();
        try {
            retries.run(S3Operation.EXTEND_LOCK, key, _ -> client.putObjectRetention(request));
        } catch (StorageException e) {
            // The request is also refused if another process has just set a later time.
            if (!StoreRefusal.caused(e) || end(retention(key)).isBefore(until)) {
                throw e;
            }
        }
        return end(before);
    }

    private static Instant end(Optional<ObjectLockRetention> lock) {
        return lock.map(ObjectLockRetention::retainUntilDate).orElse(Instant.EPOCH);
    }

    private Optional<ObjectLockRetention> retention(String key) {
        return retries.run(
                S3Operation.READ_LOCK,
                key,
                _ -> {
                    try {
                        return Optional.ofNullable(
                                        client.getObjectRetention(
                                                        get -> get.bucket(bucket).key(key))
                                                .retention())
                                .filter(lock -> lock.retainUntilDate() != null);
                    } catch (S3Exception e) {
                        if (isNotConfigured(e)) {
                            return Optional.<ObjectLockRetention>empty();
                        }
                        throw e;
                    }
                });
    }
}
