package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.process.TestForm;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The maps of a full volume of 10 TiB fit into 320 MiB of heap. That leaves a command's 512 MiB
 * enough for its packs in flight, which are small here. The short form is an eighth of both.
 */
@Tag("long")
class LargeVolumeTest {
    @TempDir private Path directory;

    @Test
    void isCreatedVerifiedRestoredAndPrunedInBoundedMemory()
            throws IOException, InterruptedException {
        int divisor = TestForm.choose(8, 1);
        Process run =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx" + 320 / divisor + "m",
                                "-XX:+UseSerialGC",
                                "-XX:+UseCompactObjectHeaders",
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + directory,
                                "-cp",
                                System.getProperty("java.class.path"),
                                LargeVolume.class.getName(),
                                directory.toString(),
                                Integer.toString(10 * 1024 / divisor))
                        .redirectErrorStream(true)
                        .start();
        try {
            String said = String.join("\n", run.inputReader().readAllLines());
            assertEquals(0, run.waitFor(), said);
        } finally {
            run.destroyForcibly();
        }
    }
}
