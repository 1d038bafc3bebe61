package io.ashlar.ops.cli;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.CancelOperation;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.ApiJobsReport;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar job}: the jobs of the management API. */
@Command(name = "job", description = "Lists and cancels the jobs of the management API.")
record JobCommands(Session session) {

    @Command(name = "list", description = "Lists the jobs of the last 24 hours, oldest first.")
    void list() {
        session.print(read(session, Optional.empty()));
    }

    @LongRunning(until = "the job has stopped", waits = false)
    @Command(
            name = "cancel",
            description =
                    "Asks a job to stop, and prints its state. A revert or restore that has begun to write must then be finished or undone.")
    void cancel(
            @Parameters(paramLabel = "ID", description = "The id that 'job list' shows.") UUID id) {
        session.submit(new CancelOperation(id), Answer.Done.class);
        Wait wait = session.newWait();

        ApiJobsReport report = read(session, Optional.of(id));
        while (wait.enabled() && report.jobs().stream().anyMatch(job -> job.phase().isPresent())) {
            wait.pause("the cancellation of job " + id);
            report = Answers.retryWhileUnavailable(() -> read(session, Optional.of(id)));
        }
        session.print(report);
    }

    private static ApiJobsReport read(MetadataClient metadata, Optional<UUID> id) {
        return ApiJobsReport.of(
                metadata.ask(new Query.ListOperations(id), Answer.Operations.class));
    }
}
