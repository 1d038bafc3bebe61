package io.ashlar.common.config;

/** The version of Ashlar. */
public final class Version {

    /** The Maven project version, without a SNAPSHOT suffix. */
    public static final String CURRENT = "0.1.0";

    private Version() {}
}
