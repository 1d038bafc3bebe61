package io.ashlar.ops.cli.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --config FILE} option of long-running commands. */
public final class ConfigOption {

    public static final String NAME = "--config";

    /** Does nothing, because {@link OptionsFile#expand} has read the file before parsing. */
    @Option(
            names = NAME,
            paramLabel = "FILE",
            description =
                    "Reads options from a file with 'NAME = VALUE' lines. Options on "
                            + "the command line take precedence.")
    void file(Path ignored) {}

    /** Finds this option's value in unparsed arguments. */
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
