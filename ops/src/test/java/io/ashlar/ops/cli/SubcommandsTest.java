package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubcommandsTest {
    private static Set<String> known(String... arguments) {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        Session.Connector never =
                (_, _) -> {
                    throw new AssertionError("nothing is run");
                };
        return Ashlar.commandLine(never, Map.of(), nowhere, nowhere, arguments)
                .getSubcommands()
                .keySet();
    }

    @Test
    void aCommandIsMadeAloneUnlessItLooksAtTheOthers() {
        Set<String> all = known();
        for (String name : all) {
            boolean looks = Set.of("config", "completion", "train").contains(name);
            assertEquals(looks ? all : Set.of(name), known("--tls", "server", name, "--help"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "volum", "--tls", "@file"})
    void helpAndMistakesKnowAll(String word) {
        assertEquals(known(), known(word));
    }
}
