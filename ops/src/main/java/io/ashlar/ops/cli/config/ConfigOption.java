package io.ashlar.ops.cli.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** {@code --config FILE}, of every command that runs for long. */
public final class ConfigOption {

    public static final String NAME = "--config";

    /** Read before all others are: see {@link OptionsFile#expand}. */
    @Option(
            names = NAME,
            paramLabel = "FILE",
            description =
                    "Reads options from a file with 'NAME = VALUE' lines. Options on "
                            + "the command line take precedence.")
    void file(Path ignored) {}

    /** The file that the arguments of a command name. */
    static Optional<Path> in(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String word = arguments.get(i);
            if (word.startsWith(NAME + "=")) {
                return Optional.of(Path.of(word.substring(NAME.length() + 1)));
            }
            if (word.equals(NAME) && i + 1 < arguments.size()) {
                return Optional.of(Path.of(arguments.get(i + 1)));
            }
        }
        return Optional.empty();
    }
}
