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
     * The latest release, the only one from which a running cluster is upgraded. {@code
     * .ci/prepare} reads the hash from this file.
     */
    private static final String EARLIER = "856c2c2c3f781637eed30e57c402d24b9ce14f6a";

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
