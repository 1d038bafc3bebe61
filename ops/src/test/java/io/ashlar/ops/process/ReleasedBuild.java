package io.ashlar.ops.process;

import java.nio.file.Path;

/** The versions that users run, each built once. {@code .ci/run} reads the commits from here. */
enum ReleasedBuild {
    /** Has no snapshots, encryption or backups. */
    FIRST("57b2063a490294cd033a93a1e44aa43141cc11c3"),
    LATEST("72a2da16d84d76ade020a87170482e2158e1003e");

    private final String commit;

    ReleasedBuild(String commit) {
        this.commit = commit;
    }

    String commit() {
        return commit;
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
