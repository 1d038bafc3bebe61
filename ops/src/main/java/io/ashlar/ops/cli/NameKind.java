package io.ashlar.ops.cli;

import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The kinds of names that shell completion reads from the cluster. */
enum NameKind {
    VOLUME,
    DELETED_VOLUME,
    SNAPSHOT,
    SERVER,
    VOLUME_OR_SNAPSHOT,
    VOLUME_OR_SERVER;

    /** Derives an argument's kind from its label in the help text. */
    static Optional<NameKind> of(ArgSpec argument) {
        return switch (argument.paramLabel()) {
            case "VOLUME" -> Optional.of(VOLUME);
            case "VOLUME@NAME", "FROM" -> Optional.of(SNAPSHOT);
            case "VOLUME[@NAME]", "NAME[@SNAPSHOT]", "TO" -> Optional.of(VOLUME_OR_SNAPSHOT);
            case "SERVER", "SERVER[:DEVICE]" -> Optional.of(SERVER);
            case "VOLUME|SERVER|DEVICE" -> Optional.of(VOLUME_OR_SERVER);
            case "NAME" ->
                    ofSubject(
                            argument instanceof OptionSpec option
                                    ? option.longestName().substring("--".length())
                                    : argument.command()
                                            .qualifiedName()
                                            .substring("ashlar ".length()));
            default -> Optional.empty();
        };
    }

    /** A plain NAME is that of the subject of its option or command. */
    private static Optional<NameKind> ofSubject(String words) {
        return switch (words) {
            case "volume create" -> Optional.empty();
            case "volume undelete", "volume purge" -> Optional.of(DELETED_VOLUME);
            case String _ when words.startsWith("volume") -> Optional.of(VOLUME);
            case String _ when words.startsWith("server") -> Optional.of(SERVER);
            default -> Optional.empty();
        };
    }
}
