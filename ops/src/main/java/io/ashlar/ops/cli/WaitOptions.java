package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Wait;
import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Adds {@code --wait}, {@code --no-wait} and {@code --timeout} to the {@link LongRunning} commands,
 * and applies these options before a command runs.
 */
record WaitOptions(Session session) implements IExecutionStrategy {
    private static final String WAIT = "--wait";
    private static final String NO_WAIT = "--no-wait";
    private static final String TIMEOUT = "--timeout";

    static Optional<LongRunning> operation(CommandLine command) {
        AnnotatedElement declared = Subcommands.declaration(command.getCommand());
        return Optional.ofNullable(declared.getAnnotation(LongRunning.class));
    }

    /** Adds the options to a command and its subcommands. */
    static void addTo(CommandLine command) {
        command.getSubcommands().values().forEach(WaitOptions::addTo);
        operation(command).ifPresent(operation -> addTo(command.getCommandSpec(), operation));
    }

    private static void addTo(CommandSpec command, LongRunning operation) {
        String starts =
                operation.local()
                        ? "Returns once the work has begun, and continues it in a background process on this machine."
                        : "Starts the operation and returns.";
        command.addOption(flag(WAIT, "Waits until " + operation.until() + ".", operation.waits()));
        command.addOption(flag(NO_WAIT, starts, !operation.waits()));
        if (!operation.local()) {
            String limit = operation.timeout();
            command.addOption(
                    OptionSpec.builder(TIMEOUT)
                            .type(Duration.class)
                            .paramLabel("DURATION")
                            .defaultValue(limit.isEmpty() ? null : limit)
                            .description(
                                    "Waits for at most this time (default: "
                                            + (limit.isEmpty() ? "no limit" : limit)
                                            + ").")
                            .build());
        }
    }

    private static OptionSpec flag(String name, String description, boolean isDefault) {
        return OptionSpec.builder(name)
                .initialValue(false)
                .description(description + (isDefault ? " This is the default." : ""))
                .build();
    }

    @Override
    public int execute(ParseResult all) {
        Integer help = CommandLine.executeHelpRequest(all);
        if (help != null) {
            return help;
        }
        CommandLine command = all.asCommandLineList().getLast();
        try {
            Optional<LongRunning> operation = operation(command);
            if (operation.isPresent()) {
                boolean waits = waits(command, operation.get());
                if (!operation.get().local()) {
                    session.waitFor(waits, timeout(command, operation.get(), waits));
                } else if (!waits && !BackgroundCommand.isThisProcess()) {
                    requireNoPrompt(command);
                    return BackgroundCommand.start(all.originalArgs(), session, command.getErr());
                }
            }
        } catch (StorageException e) {
            throw new ExecutionException(command, e.getMessage(), e);
        }
        // Only now, so that a command in the background is recorded once.
        return new AuditStrategy(session, new CommandLine.RunLast()).execute(all);
    }

    /** A flag may have a value, as in {@code --wait=false}. */
    private static boolean waits(CommandLine command, LongRunning operation) {
        ParseResult given = command.getParseResult();
        if (given.hasMatchedOption(WAIT) && given.hasMatchedOption(NO_WAIT)) {
            throw new ParameterException(command, "--wait cannot be combined with --no-wait");
        }
        boolean byDefault = operation.waits() || given.hasMatchedOption(TIMEOUT);
        return given.matchedOptionValue(WAIT, !given.matchedOptionValue(NO_WAIT, !byDefault));
    }

    /** A command with a default timeout accepts the option even if it does not wait. */
    private static Duration timeout(CommandLine command, LongRunning operation, boolean waits) {
        Duration timeout = command.getCommandSpec().findOption(TIMEOUT).getValue();
        if (timeout == null) {
            return Wait.UNLIMITED;
        }
        if (timeout.isNegative() || (!waits && operation.timeout().isEmpty())) {
            throw new StorageException(
                    ErrorCode.INVALID, "--timeout must not be negative or used with --no-wait");
        }
        return timeout;
    }

    /** The background process has no terminal, so it would proceed without asking. */
    private static void requireNoPrompt(CommandLine command) {
        if (command.getCommandSpec().findOption("--yes") != null
                && !command.getParseResult().matchedOptionValue("--yes", false)
                && Confirmation.onTerminal().prompt().isPresent()) {
            throw new ParameterException(
                    command, "--no-wait cannot ask for confirmation: add --yes");
        }
    }
}
