package io.ashlar.common.objects;

/**
 * The settings of a bucket that replace those in a process's environment.
 *
 * @param endpoint the server's URL; empty for Amazon S3
 * @param region empty for the default region
 * @param ca the only certificate authorities to trust, as PEM; empty for those of the system
 * @param virtualHosted whether a server other than Amazon's needs the bucket in the host name
 * @param accessKey empty if each process has its own credentials, such as those of a role
 */
public record BucketSettings(
        String endpoint,
        String region,
        String ca,
        boolean virtualHosted,
        String accessKey,
        String secretKey) {
    public static final BucketSettings NONE = new BucketSettings("", "", "", false, "", "");

    public BucketSettings withoutCredentials() {
        return new BucketSettings(endpoint, region, ca, virtualHosted, "", "");
    }

    @Override
    public String toString() {
        return "bucket settings for '" + endpoint + "'";
    }
}
