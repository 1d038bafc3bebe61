package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;

/** The sources of an earlier commit, unpacked and built once under {@code target/released}. */
final class CommitTree {

    private static final Duration LIMIT = Duration.ofMinutes(20);

    private CommitTree() {}

    /**
     * Builds a commit, which must be in this clone, and returns the root of its source tree.
     *
     * @param what {@code launcher} or {@code package}
     */
    static Path built(String what, String commit) {
        require(commit);
        Program.run(LIMIT, "src/test/sh/build-commit", what, commit);
        return Path.of("target", "released", commit).toAbsolutePath();
    }

    /** Requires a commit to be in this clone. */
    static void require(String commit) {
        Program.require("git", "git");
        String there = "git cat-file -e " + commit + "^{commit} 2>&1 || echo missing";
        Program.require(
                Program.run(LIMIT, "sh", "-c", there).isEmpty(),
                "the commit "
                        + commit
                        + " is missing in this clone: run 'git fetch --unshallow', or clone it"
                        + " whole");
    }
}
