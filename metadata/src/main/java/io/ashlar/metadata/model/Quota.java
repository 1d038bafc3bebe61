package io.ashlar.metadata.model;

/**
 * Provisioned bytes and a number of volumes: either a token's limits, where 0 means no limit, or
 * what the volumes under its prefix use.
 */
public record Quota(long bytes, long volumes) {

    /** No limits, or no usage. */
    public static final Quota NONE = new Quota(0, 0);

    /** Returns the sum of two usages. */
    public Quota plus(Quota more) {
        return new Quota(bytes + more.bytes, volumes + more.volumes);
    }
}
