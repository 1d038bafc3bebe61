package io.ashlar.ops.machine;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;
import java.util.List;
import java.util.Optional;

/**
 * The output of {@code ashlar server maintenance}.
 *
 * @param maintenance the server's maintenance window; empty after it has left maintenance mode
 * @param inSync whether the server is alive and all its mirrors are in sync
 * @param problems warnings that did not stop the command
 */
public record MaintenanceReport(
        String server,
        Optional<ServersReport.Maintenance> maintenance,
        boolean inSync,
        List<Warning> problems)
        implements Report {
    /** Builds the report from the metadata group's answer. */
    public static MaintenanceReport of(Answer.MaintenanceStatus status, List<Warning> problems) {
        ServerRow row = status.server();
        return new MaintenanceReport(
                row.id().name(),
                row.maintenance().map(ServersReport.Maintenance::of),
                row.alive() && status.resyncing().isEmpty() && status.failed().isEmpty(),
                problems);
    }

    @Override
    public String text() {
        return maintenance
                        .map(window ->
                                server
                                        + " is in maintenance mode until "
                                        + window.until()
                                        + " and can be stopped")
                        .orElse(
                                server
                                        + " is not in maintenance mode"
                                        + (inSync ? ", and its mirrors are in sync" : ""))
                + Warning.text(problems);
    }
}
