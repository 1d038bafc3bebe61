package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.MetadataClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

/** Runs commands in this process, for the tests of other packages. */
public final class CommandLines {
    private CommandLines() {}

    /** Checks the exit code, and returns the standard output and error. */
    public static String run(MetadataClient metadata, int status, String line) {
        String[] words = ("--metadata 127.0.0.1:1 " + line).split(" ");
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        assertEquals(
                status,
                Ashlar.execute(
                        Ashlar.commandLine((_, _) -> metadata, Map.of(), out, out, words), words),
                printed::toString);
        return printed.toString().strip();
    }
}
