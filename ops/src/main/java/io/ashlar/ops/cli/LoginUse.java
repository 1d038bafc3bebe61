package io.ashlar.ops.cli;

import io.ashlar.ops.backup.store.NamedStores;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ParseResult;

/** What a saved login means for a command. A command that is not listed is {@link #REFUSED}. */
enum LoginUse {
    /** It runs through the API. */
    RELAYED,
    /** It runs through the API, but would give a token with a prefix a false picture. */
    RELAYED_WITHOUT_PREFIX,
    /** It is a daemon, or works on this machine. It behaves as if there were no login. */
    IGNORED,
    /** It needs direct access to the cluster. */
    REFUSED;

    private static final String FOR_ALL_TOKENS =
            String.join(
                    "|",
                    "events|df|top|names|release|job (list|cancel)|replication (list|show)|store list",
                    "volume (create|clone|list|show|etag|grow|set|rename|label|flatten|reconnect)",
                    "volume (handover|(un)?publish|(un)?delete|purge|(un)?protect)",
                    "snapshot (create|list|label|clone|mark|revert|delete|schedules?|unschedule)",
                    "backup (create|list|restore|verify|delete|schedules?|unschedule|run|drill)");
    private static final String FOR_WHOLE_CLUSTER =
            String.join(
                    "|",
                    "status|explain|audit|balance|machine list",
                    "server (list|(un)?drain|maintenance (enter|exit))|device (un)?drain");
    private static final String LOCAL =
            String.join(
                    "|",
                    "login|logout|init|join|dev|train|completion|config .*|machine adopt",
                    "server|metadata|runner|api|csi(-failover|-share)?|agent|relay|attach|detach|(un)?mount",
                    "device (adopt|describe|export|grow|inspect|replace|verify)",
                    "metadata (check|import|override|readdress|rebuild)");

    /** These need no cluster if they are given the location of a store. */
    private static final String ON_STORE =
            "backup (list|verify|claims|tables|prune|delete|release|serve)|store rewind";

    /** The options for which the API has no equivalent. */
    private static final Map<String, List<String>> DIRECT_OPTIONS =
            Map.of(
                    "volume create", List.of("--master-key"),
                    "snapshot revert", List.of("--force"),
                    "backup delete", List.of("--unfinished"),
                    "backup restore",
                            List.of(
                                    "--to-file",
                                    "--force",
                                    "--no-snapshot",
                                    "--skip-unreadable",
                                    "--block-size",
                                    "--master-key"));

    /** Classifies a command by its name, such as {@code volume list}. */
    static LoginUse of(String name) {
        if (name.matches(FOR_ALL_TOKENS)) {
            return RELAYED;
        }
        if (name.matches(FOR_WHOLE_CLUSTER)) {
            return RELAYED_WITHOUT_PREFIX;
        }
        return name.matches(LOCAL) ? IGNORED : REFUSED;
    }

    /** Classifies a command with its options. */
    static LoginUse of(ParseResult command) {
        String name = name(command);
        boolean onlyGroupsCommands = !command.commandSpec().subcommands().isEmpty();
        if (onlyGroupsCommands
                || (hasLocation(command)
                        && (name.matches(ON_STORE) || command.hasMatchedOption("--to-file")))) {
            return IGNORED;
        }
        if (directOption(command).isPresent()) {
            return REFUSED;
        }
        return name.equals("df") && command.hasMatchedOption("--mirrors")
                ? RELAYED_WITHOUT_PREFIX
                : of(name);
    }

    /** Returns the command's name, with the option that rules out the API if there is one. */
    static String describe(ParseResult command) {
        return name(command) + directOption(command).map(option -> " " + option).orElse("");
    }

    static String name(ParseResult command) {
        return command.commandSpec().qualifiedName().replaceFirst("^ashlar ", "");
    }

    private static Optional<String> directOption(ParseResult command) {
        if (of(name(command)) != RELAYED) {
            return Optional.empty();
        }
        return hasLocation(command)
                ? Optional.of(command.hasMatchedOption("--kit") ? "--kit" : "--store LOCATION")
                : Stream.concat(
                                DIRECT_OPTIONS.getOrDefault(name(command), List.of()).stream(),
                                Stream.of("--key", "--as-of"))
                        .filter(command::hasMatchedOption)
                        .findFirst();
    }

    /** A bare word is the name of a store, unless it is a directory here. */
    private static boolean hasLocation(ParseResult command) {
        return command.hasMatchedOption("--kit")
                || Optional.ofNullable(command.matchedOption("--store"))
                        .map(option -> option.stringValues().getLast())
                        .filter(store -> !NamedStores.isName(store))
                        .isPresent();
    }
}
