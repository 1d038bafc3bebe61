package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class OptionsPageTest {

    @Test
    void thePageOfOptionsIsThatOfTheCommands() throws Exception {
        Path made = Path.of("target/options.md");
        String text = OptionsPage.text();
        Files.writeString(made, text);
        assertTrue(
                text.equals(Files.readString(Path.of("docs", "reference/options.md"))),
                "commands have changed: cp ops/target/options.md ops/docs/reference/options.md");
    }
}
