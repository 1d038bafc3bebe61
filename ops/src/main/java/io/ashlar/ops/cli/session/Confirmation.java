package io.ashlar.ops.cli.session;

import java.io.Console;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Asks whoever sits at the terminal before something is done that cannot be undone. Scripts are not
 * asked: they mean what they say.
 *
 * @param prompt answers a line with a line; empty if nobody is there
 */
public record Confirmation(Optional<UnaryOperator<String>> prompt) {

    /** To the terminal that this process was started on, if any. */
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

    /** Whether to go on; anything but "y" or "yes" means no. */
    public boolean confirm(String text) {
        return prompt.map(ask -> ask.apply(text + " [y/N] ").strip().toLowerCase(Locale.ROOT))
                .map(answer -> answer.equals("y") || answer.equals("yes"))
                .orElse(true);
    }
}
