package io.ashlar.ops.cli.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StandardOutputTest {

    private static Optional<String> printed(String where, boolean piped) throws IOException {
        try (FileOutputStream to = new FileOutputStream(where)) {
            StandardOutput output = new StandardOutput(to, piped);
            PrintWriter out = new PrintWriter(output, true, StandardCharsets.UTF_8);
            out.println("a report");
            return output.writeError();
        }
    }

    @Test
    void reportsAFullDisk() throws IOException {
        assertTrue(printed("/dev/full", StandardOutput.isPipe(Path.of("/dev/full"))).isPresent());
        assertEquals(Optional.empty(), printed("/dev/null", false));
    }

    /** A reader such as {@code head} closes the pipe early. */
    @Test
    void ignoresAClosedPipe() throws IOException {
        assertEquals(Optional.empty(), printed("/dev/full", true));
    }
}
