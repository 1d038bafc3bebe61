package io.ashlar.ops.cli.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TerminalTest {

    @ParameterizedTest
    @CsvSource({
        "41 (java) S 40 41 40 34816 41 0, true",
        "42 (java) S 41 41 40 34816 41 0, false",
        "42 (a) b 42) S 41 41 40 34816 41 0, false",
    })
    void onlyAProcessGroupLeaderIsInteractive(String stat, boolean typed, @TempDir Path proc)
            throws Exception {
        assertEquals(
                typed, Terminal.leadsProcessGroup(Files.writeString(proc.resolve("stat"), stat)));
    }
}
