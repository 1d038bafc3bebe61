package io.ashlar.ops.health.cli;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.SafetyReport;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code ashlar safety}: shows how well each volume is protected. */
@Command(
        name = "safety",
        description =
                "Shows each volume's copies, snapshot, backup and replica, the worst first. The exit code is 1 if one is at risk.")
public final class SafetyCommand implements Callable<Integer> {

    private final Session session;

    @Option(
            names = "--limit",
            defaultValue = "20",
            paramLabel = "N",
            description = "The number of volumes to list (default: ${DEFAULT-VALUE}).")
    private int limit;

    public SafetyCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (limit < 0) {
            throw StorageException.invalid("--limit must not be negative");
        }
        SafetyReport report = SafetyReport.ask(session, limit);
        session.print(report);
        return report.atRisk() == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
