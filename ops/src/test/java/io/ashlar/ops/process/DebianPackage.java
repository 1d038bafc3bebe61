package io.ashlar.ops.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Provides the Debian packages of this build and of an earlier commit. */
final class DebianPackage {

    /**
     * The first commit that has the AOT cache and whose launcher does not exit intermittently.
     * {@code .ci/run} reads the hash from this file.
     */
    private static final String EARLIER = "37169b02f2e324b5d9abe867a6c27251e91a5c51";

    private DebianPackage() {}

    /** Returns this build's package. If it is missing, skips the test, or fails it in CI. */
    static Path current() {
        return built("ashlar");
    }

    /** Returns this build's package for NVMe hosts, like {@link #current}. */
    static Path ofNvmeHosts() {
        return built("ashlar-nvme");
    }

    private static Path built(String name) {
        List<Path> made = in(Path.of("target"), name);
        Program.require(
                made.size() == 1,
                "the package is missing: run 'mvn -Pdistribution -DskipTests package'");
        return made.getFirst();
    }

    /** Builds the earlier package once under {@code target/released}. Requires the commit. */
    static Path earlier() {
        Path tree = CommitTree.built("package", EARLIER);
        return in(tree.resolve("ops/target"), "ashlar").getFirst();
    }

    private static List<Path> in(Path directory, String name) {
        try (var files = Files.newDirectoryStream(directory, name + "_*.deb")) {
            List<Path> found = new ArrayList<>();
            files.forEach(file -> found.add(file.toAbsolutePath()));
            return List.copyOf(found);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
