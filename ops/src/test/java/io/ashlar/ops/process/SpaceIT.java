package io.ashlar.ops.process;

import static io.ashlar.ops.process.FilledCluster.LIMIT;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each {@link CopyOperation} on real devices that are 70 % full, beside a {@link Neighbour}.
 * The short form restores and imports mixed data. {@code -Dashlar.space=REGEX} selects cases by
 * name, such as {@code PLAIN.IMPORT}.
 */
@Tag("long")
class SpaceIT {
    private static final Pattern CASES =
            Pattern.compile(
                    System.getProperty(
                            "ashlar.space",
                            TestForm.choose("MIXED.(RESTORE_DELETED|IMPORT)", ".*")));

    @TempDir Path directory;

    @Test
    void everyCopyEndsCorrectlyOrIsRefusedBeforehand() throws IOException {
        Program.require("qemu-img", "qemu-utils");
        try (FilledCluster site = new FilledCluster("space", TestForm.choose(2, 3), directory);
                Neighbour neighbour = new Neighbour(site.cluster(), site.servers())) {
            site.run("settings --balancer off");
            for (SpaceData data : TestForm.part(List.of(SpaceData.values()))) {
                List<CopyOperation> operations =
                        Stream.of(CopyOperation.values())
                                .filter(each -> CASES.matcher(data + " " + each).matches())
                                .toList();
                if (!operations.isEmpty()) {
                    site.awaitFilled(0);
                    site.fill(data);
                    operations.forEach(each ->
                            assertDoesNotThrow(
                                    () -> check(each, site, neighbour), data + " " + each));
                    site.delete("db");
                }
            }
        }
    }

    private static void check(CopyOperation operation, FilledCluster site, Neighbour neighbour)
            throws IOException {
        site.awaitFilled(1);
        System.out.println(Instant.now() + " " + operation);
        operation.run(site);
        assertEquals(List.of(), site.rewrites());
        site.assertContent("db");
        neighbour.assertUnharmed();
    }

    @Test
    @Tag("full")
    void aFileSystemInACompressedVolumeComesBackFromItsBackup() throws IOException {
        Program.require("qemu-img", "qemu-utils");
        try (FilledCluster site = new FilledCluster("space-ext4", 3, directory);
                Neighbour neighbour = new Neighbour(site.cluster(), site.servers())) {
            Path image = fileSystem(site.filling(SpaceData.MIXED));
            String store = " --store " + Files.createDirectory(directory.resolve("store"));
            site.run("volume create db --compression zstd --size " + Files.size(image));
            site.run("volume import db " + image);
            site.awaitFilled(3);

            site.run("backup create db" + store);
            site.delete("db");
            site.run("backup restore db" + store);

            Path restored = directory.resolve("restored.img");
            site.run("volume export db --format raw " + restored);
            assertEquals(-1, Files.mismatch(image, restored));
            Program.run(LIMIT, "e2fsck", "-fn", restored.toString());
            site.awaitFilled(3);
            neighbour.assertUnharmed();
        }
    }

    private Path fileSystem(int mebibytes) throws IOException {
        Path files = Files.createDirectory(directory.resolve("files"));
        for (int i = 0; i < mebibytes; i++) {
            Files.write(files.resolve("file-" + i), SpaceData.MIXED.mebibyte(i, mebibytes));
        }
        Path image = directory.resolve("ext4.img");
        Program.run(
                LIMIT,
                "mkfs.ext4",
                "-q",
                "-b4096",
                "-d",
                files.toString(),
                image.toString(),
                2 * mebibytes + "M");
        return image;
    }
}
