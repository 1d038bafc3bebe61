package io.ashlar.stores;

/**
 * The kinds of S3 request, each with its verb for error messages and the IAM permission that it
 * needs.
 */
enum S3Operation {
    READ("read", "s3:GetObject"),
    WRITE("write", "s3:PutObject"),
    LIST("list", "s3:ListBucket"),
    DELETE("delete", "s3:DeleteObject"),
    READ_SETTINGS(
            "read the settings of",
            "s3:GetBucketObjectLockConfiguration and s3:GetBucketVersioning"),
    READ_LOCK("read the lock of", "s3:GetObjectRetention"),
    EXTEND_LOCK("extend the lock of", "s3:PutObjectRetention"),
    LIST_VERSIONS("list the versions of", "s3:ListBucketVersions"),
    READ_VERSION("read an earlier version of", "s3:GetObjectVersion"),
    COPY_VERSION("copy an earlier version of", "s3:GetObjectVersion and s3:PutObject"),
    DELETE_MARKER("remove a delete marker of", "s3:DeleteObjectVersion");

    private final String verb;
    private final String permission;

    S3Operation(String verb, String permission) {
        this.verb = verb;
        this.permission = permission;
    }

    String verb() {
        return verb;
    }

    String permission() {
        return permission;
    }
}
