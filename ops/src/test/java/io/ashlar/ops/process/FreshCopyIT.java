package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.ashlar.common.config.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a downloaded copy of Ashlar runs from the directory in which it is placed. */
@Tag("long")
class FreshCopyIT {

    private static final Duration LIMIT = Duration.ofMinutes(15);

    private static final String TREE = Path.of("..").toAbsolutePath().normalize().toString();

    private static final String SERVE =
            Path.of("src", "test", "sh", "serves-in-a-network-of-its-own")
                    .toAbsolutePath()
                    .toString();

    @TempDir Path scratch;

    @TempDir Path cloneScratch;

    @BeforeAll
    static void findWhatIsNeeded() {
        Program.require("nbdinfo", "libnbd-bin");
        Program.require("git", "git");
        Program.requireRoot("only root can make a network");
    }

    /** Building a clone takes ten times as long as running the archive. */
    @TestFactory
    List<DynamicTest> aCopyServes() {
        DynamicTest archive =
                dynamicTest("archive", this::theArchiveServesAnOrdinaryUserWithoutItsSources);
        DynamicTest clone = dynamicTest("clone", this::aCloneBuildsItselfAndServes);
        return TestForm.choose(List.of(archive), List.of(archive, clone));
    }

    /** Runs as the user "nobody", in a directory owned by that user, with the build tree hidden. */
    private void theArchiveServesAnOrdinaryUserWithoutItsSources() throws IOException {
        Path archive = Path.of("target", "ashlar-" + Version.CURRENT + ".tar.gz");
        Program.requireFile(archive, "the archive: run 'mvn -Pdistribution -DskipTests package'");
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
        Program.run(LIMIT, "tar", "-xf", archive.toString(), "-C", scratch.toString());
        Program.run(LIMIT, "chown", "-R", "nobody", scratch.toString());

        String launcher = Program.run(LIMIT, "find", scratch + "", "-path", "*/bin/ashlar").strip();
        assertServes(launcher, scratch, TREE);
    }

    private void aCloneBuildsItselfAndServes() {
        String url = "file://" + TREE;
        String clone = cloneScratch.resolve("clone").toString();
        String there = "git -C \"$0\" rev-parse --is-inside-work-tree 2>&1 || true";
        Program.require(
                Program.run(LIMIT, "sh", "-c", there, TREE).startsWith("true"),
                TREE + " is no git repository that could be cloned");
        Program.run(LIMIT, "git", "clone", "-q", url, clone);

        assertServes(clone + "/ops/bin/ashlar", cloneScratch);
    }

    private static void assertServes(String launcher, Path directory, String... gone) {
        List<String> words = new ArrayList<>(List.of("env", "-u", "ASHLAR_BUILD", SERVE));
        words.addAll(List.of(launcher, directory.toString()));
        words.addAll(List.of(gone));
        String printed = Program.run(LIMIT, words.toArray(String[]::new));
        assertTrue(printed.contains("\n" + (64 << 20) + "\n"), printed);
    }
}
