package io.ashlar.stores;

/**
 * The kinds of S3 request, each with its verb for error messages and the IAM permission that it
 * needs.
 */
enum S3Operation {
    READ("read", "s3:GetObject"),
    WRITE("write", "s3:PutObject"),
    LIST("list", "s3:ListBucket"),
    DELETE("delete", "s3:DeleteObject");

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
