package io.ashlar.metadata.model;

/**
 * The release whose stored formats and commands a cluster uses. An upgraded cluster keeps the
 * version of the previous release until the upgrade is finalized, and can be rolled back until
 * then.
 *
 * <p>A version is sent and stored as a number, its level, which never changes. Servers have their
 * own levels.
 */
public enum ClusterVersion {
    V0_3_0("0.3.0", 16, 11),
    V0_4_0("0.4.0", 17, 12);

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

    /** Returns the version of tables whose highest applied event had this level. */
    public static ClusterVersion ofLevel(int level) {
        return level >= V0_4_0.level ? V0_4_0 : MINIMUM;
    }

    /** Returns the upgrade step for a process that is older than {@link #MINIMUM}. */
    public static String tooOld(String process) {
        return "%s runs a release before %s, which cannot work with %s: upgrade the cluster to %2$s first, or stop all its processes and start them as %3$s"
                .formatted(process, MINIMUM, LATEST);
    }

    /** Returns the level of this release's metadata peers, and of its newest log events. */
    public int level() {
        return level;
    }

    /** Returns the level that this release's servers report. */
    public int serverLevel() {
        return serverLevel;
    }

    public boolean isAtLeast(ClusterVersion other) {
        return level >= other.level;
    }

    @Override
    public String toString() {
        return release;
    }
}
