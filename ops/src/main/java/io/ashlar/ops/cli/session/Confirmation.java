package io.ashlar.ops.cli.session;

import io.ashlar.common.error.StorageException;
import java.io.Console;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Asks the user for confirmation before an irreversible operation. If there is no terminal, the
 * operation proceeds without a question.
 *
 * @param prompt a function that shows a question and returns the reply; empty if there is no
 *     terminal
 */
public record Confirmation(Optional<UnaryOperator<String>> prompt) {

    /** Returns a confirmation that prompts on this process's terminal, if it has one. */
    public static Confirmation onTerminal() {
        return new Confirmation(
                Optional.ofNullable(System.console())
                        .filter(Console::isTerminal)
                        .map(console ->
                                text -> {
                                    String line = console.readLine("%s", text);
                                    return line == null ? "" : line; // end of the input
                                }));
    }

    /** Asks the question, and throws {@code INVALID} with this outcome unless the user confirms. */
    public void require(String question, String outcome) {
        StorageException.require(confirm(question), outcome + ": the answer was not yes");
    }

    /** Returns whether to proceed. Any reply other than "y" or "yes" declines. */
    public boolean confirm(String text) {
        return prompt.map(ask -> ask.apply(text + " [y/N] ").strip().toLowerCase(Locale.ROOT))
                .map(answer -> answer.equals("y") || answer.equals("yes"))
                .orElse(true);
    }
}
