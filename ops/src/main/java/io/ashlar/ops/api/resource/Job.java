package io.ashlar.ops.api.resource;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.api.route.Bodies;
import io.ashlar.ops.api.route.Located;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** A long operation, which an API instance runs in the background. */
record Job(
        String id,
        @JsonPropertyDescription("The `operationId` of the request that started it.") String kind,
        Optional<String> volume,
        @JsonPropertyDescription(
                        "`running`, `succeeded`, `failed`, or `interrupted` if its API instance has not reported for 30 s."
                                + " Repeating the request with its Idempotency-Key starts a failed or interrupted job again.")
                String state,
        @JsonPropertyDescription(
                        "From 0 to 1, if the job can tell; otherwise 0 until it has succeeded.")
                double progress,
        long attempt,
        String createdAt,
        String updatedAt,
        Optional<JobResult> result,
        Optional<Problem> error)
        implements Located {

    static Job of(OperationRow row, long nowMillis) {
        return new Job(
                row.id().toString(),
                row.kind(),
                Optional.of(row.volume()).filter(name -> !name.isEmpty()),
                row.interrupted(nowMillis)
                        ? "interrupted"
                        : row.state().name().toLowerCase(Locale.ROOT),
                row.progress(),
                row.attempt(),
                Instant.ofEpochMilli(row.createdAtMillis()).toString(),
                Instant.ofEpochMilli(row.updatedAtMillis()).toString(),
                Optional.of(row.result())
                        .filter(_ -> row.state() == OperationRow.State.SUCCEEDED)
                        .map(text -> Bodies.readStored(text, JobResult.class)),
                row.error().map(code -> Problem.of(code, row.result())));
    }

    @Override
    public String location() {
        return "/v1/jobs/" + id;
    }
}
