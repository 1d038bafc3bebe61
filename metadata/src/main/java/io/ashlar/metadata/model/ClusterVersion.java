package io.ashlar.metadata.model;

/**
 * The release whose stored formats and commands a cluster uses. Processes send their version as a
 * number, their level, in which metadata peers and servers count separately. The numbers are sent
 * and stored, and never change.
 */
public enum ClusterVersion {
    V0_3_0("0.3.0", 16, 11),
    V0_4_0("0.4.0", 17, 11);

    /** The oldest release whose processes can run beside this one's. */
    public static final ClusterVersion MINIMUM = V0_3_0;

    /** The version of this release. */
    public static final ClusterVersion LATEST = V0_4_0;

    private final String release;
    private final int level;
    private final int serverLevel;

    ClusterVersion(String release, int level, int serverLevel) {
        this.release = release;
        this.level = level;
        this.serverLevel = serverLevel;
    }

    /** Returns the level of this release's metadata peers, and of its newest log events. */
    public int level() {
        return level;
    }

    /** Returns the level that this release's servers report. */
    public int serverLevel() {
        return serverLevel;
    }

    @Override
    public String toString() {
        return release;
    }
}
