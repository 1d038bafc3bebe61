package io.ashlar.common.objects;

import java.time.Duration;

/**
 * How a store protects its objects from someone who has its credentials.
 *
 * @param period the bucket's default retention; zero unless the store {@link #locks}
 */
public record Protection(Kind kind, Duration period) {

    /** The settings of a bucket that matter for this. */
    public enum Kind {
        /** A deleted or overwritten object is gone. */
        NONE,
        /** The credentials may not read the bucket's settings. */
        UNKNOWN,
        /** The bucket keeps earlier versions, and has no Object Lock. */
        VERSIONS,
        /** The bucket has Object Lock, but no default retention. */
        NO_RETENTION,
        GOVERNANCE,
        COMPLIANCE
    }

    /** Returns a protection without a period. */
    public static Protection of(Kind kind) {
        return new Protection(kind, Duration.ZERO);
    }

    /** Whether every new object is locked. */
    public boolean locks() {
        return kind == Kind.GOVERNANCE || kind == Kind.COMPLIANCE;
    }

    /** Whether the bucket has or may have Object Lock, although backups cannot extend its locks. */
    public boolean leavesLocksUnextended() {
        return kind == Kind.UNKNOWN || kind == Kind.NO_RETENTION;
    }

    /** Says what someone with the store's credentials can do to the backups. */
    public String description() {
        String lock =
                "Object Lock in %s mode, for %s %s after each backup"
                        .formatted(kind, period.toDays(), period.toDays() == 1 ? "day" : "days");
        return switch (kind) {
            case NONE -> "none: the store's credentials can erase the backups";
            case UNKNOWN ->
                    "unknown, so no lock is extended: the credentials need s3:GetBucketObjectLockConfiguration and s3:GetBucketVersioning";
            case VERSIONS ->
                    "versioning only: credentials with s3:DeleteObjectVersion can erase the backups";
            case NO_RETENTION ->
                    "versioning only, because the bucket's Object Lock has no default retention: set one";
            case GOVERNANCE ->
                    lock + "; credentials with s3:BypassGovernanceRetention can erase the backups";
            case COMPLIANCE -> lock;
        };
    }
}
