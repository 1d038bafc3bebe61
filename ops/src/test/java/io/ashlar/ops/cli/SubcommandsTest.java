package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.cli.config.TrustedNetworkOption;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class SubcommandsTest {

    private static Set<String> known(String... arguments) {
        return made(arguments).keySet();
    }

    private static Map<String, CommandLine> made(String... arguments) {
        return CommandRunner.commands(arguments).getSubcommands();
    }

    @Test
    void buildsOnlyTheNamedCommandUnlessItNeedsTheOthers() {
        Set<String> all = known();
        for (String name : all) {
            boolean looks = Set.of("config", "completion", "train").contains(name);
            assertEquals(looks ? all : Set.of(name), known("--tls", "server", name, "--help"));
        }
    }

    @ParameterizedTest
    @CsvSource({"volume, list", "backup, run", "server, maintenance"})
    void buildsOnlyTheNamedSubcommand(String parent, String name) {
        CommandLine built =
                Objects.requireNonNull(made("--tls=t", parent, "-o", "json", name).get(parent));
        assertEquals(Set.of(name), built.getSubcommands().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "volum", "--tls", "@file"})
    void helpAndUsageErrorsBuildAllCommands(String word) {
        assertEquals(known(), known(word));
    }

    @ParameterizedTest
    @CsvSource({
        "server --config a.conf, false",
        "--metadata a:1 server --name list --dir=d, false",
        "server, true",
        "server list, true",
        "server --metadata a:1 list, true",
        "server --metadata=a:1 list --watch, true",
        "server -o json list, true",
        "server --name a --help, true",
        "server --trusted-network --name a, false",
        "server --trusted-network list, true",
        "server --help --name, true",
        "server --name a -h, true",
        "server @file, true",
        "config check --dir d, true"
    })
    void aDaemonHasItsCommandsUnlessItIsAboutToRun(String line, boolean has) {
        CommandLine server = Objects.requireNonNull(made(line.split(" ", -1)).get("server"));
        assertEquals(has, server.getSubcommands().containsKey("list"));
    }

    /** {@code Subcommands} relies on this to tell an option's value from a subcommand. */
    @ParameterizedTest
    @ValueSource(strings = {"server", "metadata"})
    void eachOptionOfADaemonButTheConsentHasOneValue(String daemon) {
        for (OptionSpec option :
                Objects.requireNonNull(made(daemon).get(daemon)).getCommandSpec().options()) {
            boolean bare =
                    option.usageHelp()
                            || option.versionHelp()
                            || option.longestName().equals(TrustedNetworkOption.NAME);
            assertEquals(bare ? "0" : "1", option.arity().toString(), option.longestName());
        }
    }
}
