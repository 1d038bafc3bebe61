package io.ashlar.ops.process;

import java.nio.file.Path;

/**
 * The releases that users run, oldest first. {@code .ci/run} reads the commit of the latest from
 * here, and builds only that one.
 */
enum ReleasedBuild {
    /** Has no snapshots, encryption or backups. */
    FIRST("57b2063a490294cd033a93a1e44aa43141cc11c3"),
    /** Has no API tokens, labels or NVMe. */
    SECOND("72a2da16d84d76ade020a87170482e2158e1003e"),
    /** Has no compression or replication. */
    THIRD("6a9267602179578a05ae841bbc310faabd07fa04"),
    /** Has no undelete, named stores or external sources. */
    FOURTH("67cdd19543fc7cc39ffa6ef0ea9b8118e7d8e8ee"),
    LATEST("856c2c2c3f781637eed30e57c402d24b9ce14f6a");

    private final String commit;

    ReleasedBuild(String commit) {
        this.commit = commit;
    }

    boolean hasSnapshots() {
        return this != FIRST;
    }

    boolean hasTokens() {
        return compareTo(SECOND) > 0;
    }

    /** Whether a device records that a volume is a clone. */
    boolean recordsParents() {
        return compareTo(SECOND) > 0;
    }

    boolean hasReplication() {
        return compareTo(THIRD) > 0;
    }

    boolean hasUndelete() {
        return compareTo(FOURTH) > 0;
    }

    /** Returns the archive of what this release stored, which {@code store-release} made. */
    Path storedData() {
        return Path.of("src/test/resources/releases", this + ".tar.gz").toAbsolutePath();
    }

    /**
     * Builds the release and returns its {@code ops} directory. Requires the commit in this clone.
     */
    Path ops() {
        return CommitTree.built("launcher", commit).resolve("ops");
    }

    @Override
    public String toString() {
        return commit.substring(0, 8);
    }
}
