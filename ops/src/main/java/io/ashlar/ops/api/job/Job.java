package io.ashlar.ops.api.job;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.api.route.Bodies;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.report.ApiJobsReport;
import io.ashlar.ops.report.TextForm;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A long operation, which an API instance runs in the background. */
public record Job(
        String id,
        @JsonPropertyDescription("The `operationId` of the request that started it.") String kind,
        Optional<String> volume,
        @JsonPropertyDescription(
                        "`running`, `succeeded`, `failed`, or `interrupted` if its API instance has not reported for 30 s."
                                + " Repeating the request with its Idempotency-Key starts a failed or interrupted job again.")
                @TextForm(values = {"running", "succeeded", "failed", "interrupted"})
                String state,
        @JsonPropertyDescription(
                        "From 0 to 1, if the job can tell; otherwise 0 until it has succeeded.")
                double progress,
        long attempt,
        @TextForm(time = true) String createdAt,
        @TextForm(time = true) String updatedAt,
        Optional<JobResult> result,
        Optional<Problem> error,
        @JsonPropertyDescription(
                        "While it runs: `queued` until its turn, `working`, or `cancelling`.")
                @TextForm(values = {"queued", "working", "cancelling"})
                Optional<String> phase,
        @JsonPropertyDescription(
                        "Present, and true, if it is stopping or has stopped because it was cancelled.")
                Optional<Boolean> cancelled,
        @JsonPropertyDescription("Who has started it, as in the audit log.") Optional<String> actor,
        @JsonPropertyDescription(
                        "The names of what it works on, by kind, such as `server` or `store`.")
                Optional<Map<String, String>> subject,
        @JsonPropertyDescription(
                        "Whether the cluster does the work, which continues if the job is cancelled or interrupted.")
                Optional<Boolean> waitsOnly,
        @JsonPropertyDescription("While it runs: why it does not advance, if that is known.")
                Optional<String> waitsFor)
        implements Located {

    public static Job of(OperationRow row, long nowMillis) {
        ApiJobsReport.Row job = ApiJobsReport.Row.of(row, nowMillis);
        return new Job(
                job.id(),
                job.kind(),
                job.volume(),
                job.state(),
                row.progress(),
                row.attempt(),
                Instant.ofEpochMilli(row.createdAtMillis()).toString(),
                Instant.ofEpochMilli(row.updatedAtMillis()).toString(),
                Optional.of(row.result())
                        .filter(_ -> row.state() == OperationRow.State.SUCCEEDED)
                        .map(text ->
                                text.isEmpty()
                                        ? JobResult.UNREPORTED
                                        : Bodies.readStored(text, JobResult.class)),
                row.error()
                        .filter(_ -> !row.cancelling())
                        .map(code -> Problem.of(code, row.result())),
                job.phase(),
                Optional.of(true).filter(_ -> job.cancelled()),
                job.actor(),
                row.details().map(OperationRow.Details::subject),
                row.details().map(OperationRow.Details::waitsOnly),
                job.waitsFor());
    }

    @Override
    public String location() {
        return "/v1/jobs/" + id;
    }
}
