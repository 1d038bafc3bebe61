package io.ashlar.ops.cli.session;

import io.ashlar.common.config.Printable;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.PrintWriter;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Turns a command's exception into a one-line or JSON error message and an exit code. */
public record ErrorHandler(Session session)
        implements IExecutionExceptionHandler, IParameterExceptionHandler {

    private static final Pattern JSON =
            Pattern.compile("(^| )(-o[ =]?|--output[ =])json( |$)", Pattern.CASE_INSENSITIVE);

    @Override
    public int handleExecutionException(Exception e, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        if (!(e instanceof StorageException error)) {
            err.println("ashlar: internal error, please report it with this stack trace");
            e.printStackTrace(err);
        } else if (session.format() == OutputFormat.JSON) {
            err.println(Printable.lines(Session.json(error)));
        } else {
            err.println("ashlar: " + Printable.line(oneLine(error)));
        }
        return CommandLine.ExitCode.SOFTWARE;
    }

    /**
     * Returns an error's message on one line. A message that quotes a library may have line breaks.
     */
    private static String oneLine(StorageException error) {
        return String.valueOf(error.getMessage()).replaceAll("\\s*\\R\\s*", " ");
    }

    @Override
    public int handleParseException(ParameterException e, String[] args) {
        CommandLine command = e.getCommandLine();
        String message =
                "%s; see '%s --help'"
                        .formatted(e.getMessage(), command.getCommandSpec().qualifiedName());
        command.getErr()
                .println(
                        wantsJson(args)
                                ? Session.json(new StorageException(ErrorCode.INVALID, message))
                                : "ashlar: " + message);
        return CommandLine.ExitCode.USAGE;
    }

    /**
     * Whether JSON output was requested. It also searches the raw arguments, because parsing may
     * have failed before it reached the output option.
     */
    private boolean wantsJson(String... args) {
        return session.format() == OutputFormat.JSON || JSON.matcher(String.join(" ", args)).find();
    }
}
