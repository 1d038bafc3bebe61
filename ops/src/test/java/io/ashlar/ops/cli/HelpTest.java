package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;

/** Checks the help text of every command. */
class HelpTest {

    static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().flatMap(HelpTest::withSubcommands));
    }

    private static List<CommandLine> commands() {
        List<CommandLine> all =
                withSubcommands(OptionsPage.ashlar().setInterpolateVariables(true)).toList();
        assertTrue(all.size() > 50, all::toString);
        return all;
    }

    /** A list of commands shows only the first paragraph of each description. */
    @Test
    void everyParagraphEndsWithAWholeSentence() {
        List<String> broken = new ArrayList<>();
        for (CommandLine command : commands()) {
            List<String> paragraphs =
                    new ArrayList<>(List.of(command.getCommandSpec().usageMessage().description()));
            assertTrue(!paragraphs.isEmpty(), command::getCommandName);
            for (ArgSpec argument : command.getCommandSpec().args()) {
                paragraphs.addAll(List.of(argument.description()));
            }
            paragraphs.stream()
                    .filter(paragraph -> !paragraph.endsWith("."))
                    .map(paragraph -> command.getCommandSpec().qualifiedName() + ": " + paragraph)
                    .forEach(broken::add);
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void aListOfCommandsShowsTheWholeFirstParagraphOfEach() {
        for (CommandLine parent : commands()) {
            String help = withoutSpaces(parent.getUsageMessage(Ansi.OFF));
            for (CommandLine command : parent.getSubcommands().values()) {
                var usage = command.getCommandSpec().usageMessage();
                assertTrue(
                        usage.hidden() || help.contains(withoutSpaces(usage.description()[0])),
                        command.getCommandSpec()::qualifiedName);
            }
        }
    }

    private static String withoutSpaces(String text) {
        return text.replaceAll("\\s", "");
    }
}
