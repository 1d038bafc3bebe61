package io.ashlar.ops.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The sources of an earlier commit, unpacked once under {@code target/released}. */
final class CommitTree {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private CommitTree() {}

    /** Their root; requires the commit in this clone. */
    static Path of(String commit) {
        Program.require("git", "git");
        Path tree = Path.of("target", "released", commit).toAbsolutePath();
        if (!Files.exists(tree)) {
            unpack(commit, tree);
        }
        return tree;
    }

    private static void unpack(String commit, Path tree) {
        String there = "git cat-file -e " + commit + "^{commit} 2>&1 || echo missing";
        Program.require(
                Program.run(LIMIT, "sh", "-c", there).isEmpty(),
                "the commit "
                        + commit
                        + " is missing in this clone: run 'git fetch --unshallow', or clone it"
                        + " whole");
        Path half = tree.resolveSibling(commit + ".new");
        try {
            Files.createDirectories(half);
            // From the root of the tree: git archive takes no more than the current folder else.
            String unpack = "git -C .. archive " + commit + " | tar -x -C \"$0\"";
            Program.run(LIMIT, "sh", "-c", unpack, half.toString());
            Files.move(half, tree);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
