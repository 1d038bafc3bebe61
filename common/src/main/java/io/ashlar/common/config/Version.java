package io.ashlar.common.config;

/** The version of Ashlar. */
public final class Version {

    /**
     * The version in the pom, which a test compares. It was released as a compile-time constant.
     */
    public static final String CURRENT = "0.4.0";

    private Version() {}
}
