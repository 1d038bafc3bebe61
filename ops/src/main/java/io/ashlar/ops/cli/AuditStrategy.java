package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Audit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/** Records the commands that only the command line has, and that change no table. */
record AuditStrategy(Session session, IExecutionStrategy next) implements IExecutionStrategy {

    /** These give out data, so they do not run unless they are recorded. */
    static final Set<String> BEFORE = Set.of("volume export", "metadata export");

    /**
     * These must also work without a quorum, so they are recorded with their result, if possible.
     */
    static final Set<String> AFTER =
            Set.of(
                    "metadata add",
                    "metadata remove",
                    "metadata transfer",
                    "cluster start",
                    "cluster restart",
                    "support-bundle");

    @Override
    public int execute(ParseResult all) {
        CommandLine line = all.asCommandLineList().getLast();
        ParseResult command = line.getParseResult();
        String name = LoginUse.name(command);
        if (!BEFORE.contains(name) && !AFTER.contains(name)) {
            return next.execute(all);
        }
        List<String> arguments =
                command.matchedPositionals().stream()
                        .flatMap(one -> one.stringValues().stream())
                        .toList();
        Audit audit =
                new Audit(
                        name.replace(' ', '.'),
                        arguments.stream().findFirst().orElse(""),
                        arguments.stream().skip(1).collect(Collectors.joining(" ")));
        if (BEFORE.contains(name)) {
            try {
                audit.record(session);
            } catch (StorageException e) {
                throw new ExecutionException(line, e.getMessage(), e);
            }
        }
        try {
            int code = next.execute(all);
            if (AFTER.contains(name)) {
                session.recordIfPossible(audit);
            }
            return code;
        } catch (ExecutionException e) {
            recordFailure(audit, e);
            throw e;
        }
    }

    private void recordFailure(Audit audit, ExecutionException failure) {
        ErrorCode code =
                failure.getCause() instanceof StorageException known ? known.code() : ErrorCode.IO;
        try {
            audit.record(session, Optional.of(code));
        } catch (StorageException unrecorded) {
            failure.addSuppressed(unrecorded);
        }
    }
}
