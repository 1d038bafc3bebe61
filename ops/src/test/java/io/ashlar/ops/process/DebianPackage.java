package io.ashlar.ops.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Packages to install: that of this build, and that of an earlier commit. */
final class DebianPackage {

    /**
     * The first with the start-up cache whose launcher does not end at random. {@code .ci/run}
     * reads it from here.
     */
    private static final String EARLIER = "37169b02f2e324b5d9abe867a6c27251e91a5c51";

    private DebianPackage() {}

    /** Skips or fails the test where it has not been made. */
    static Path current() {
        List<Path> made = in(Path.of("target"));
        Program.require(
                made.size() == 1,
                "the package is missing: run 'mvn -Pdistribution -DskipTests package'");
        return made.getFirst();
    }

    /** Made once under {@code target/released}; skips the test in a clone that lacks the commit. */
    static Path earlier() {
        Path tree = CommitTree.built("package", EARLIER);
        return in(tree.resolve("ops/target")).getFirst();
    }

    private static List<Path> in(Path directory) {
        try (var files = Files.newDirectoryStream(directory, "ashlar_*.deb")) {
            List<Path> found = new ArrayList<>();
            files.forEach(file -> found.add(file.toAbsolutePath()));
            return found;
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
