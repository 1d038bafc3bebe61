package io.ashlar.common.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ShellWordTest {

    @Test
    void leavesAnOrdinaryPathAlone() {
        assertEquals("s3://bucket/a-b_c.1", ShellWord.of("s3://bucket/a-b_c.1"));
    }

    @Test
    void aShellReadsTheSameText() throws IOException {
        List<String> texts =
                List.of("", "~", "#a", "/my disk", "it's", "$HOME \"x\" \\ *?[a]{b,c}!", "a\n\tb");
        String words = texts.stream().map(ShellWord::of).collect(Collectors.joining(" "));
        Process shell = new ProcessBuilder("bash", "-c", "printf '%s|' " + words).start();
        assertEquals(
                String.join("|", texts) + "|",
                new String(shell.getInputStream().readAllBytes(), UTF_8));
    }
}
