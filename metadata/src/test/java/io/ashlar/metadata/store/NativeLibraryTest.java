package io.ashlar.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibraryTest {

    @TempDir private Path temporary;

    /** Runs in a separate process with its own mounts. */
    static final class Loader {

        private Loader() {}

        public static void main(String[] args) {
            try {
                NativeLibrary.load();
                System.out.println("loaded");
            } catch (StorageException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    private static String run(String... command) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("unshare", "--map-root-user", "--mount"));
        all.addAll(List.of(command));
        Process process = new ProcessBuilder(all).redirectErrorStream(true).start();
        String said = String.join("\n", process.inputReader().readAllLines());
        return process.waitFor() + ": " + said;
    }

    private String load(String options) throws IOException, InterruptedException {
        return run(
                "sh",
                "-c",
                "mount -t tmpfs -o " + options + " none \"$0\" && exec \"$@\"",
                temporary.toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                Loader.class.getName());
    }

    @Test
    void namesTheRemedyForANoexecDirectory() throws IOException, InterruptedException {
        assumeTrue(run("true").equals("0: "), "no user namespaces here");
        assertEquals("0: loaded", load("exec"));
        String said = load("noexec");
        assertTrue(said.startsWith("0: cannot run RocksDB from " + temporary), said);
        assertTrue(said.contains("TMPDIR"), said);
    }
}
