package io.ashlar.ops.report;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.OperationRow;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The jobs of the management API, oldest first. */
public record ApiJobsReport(List<Row> jobs) implements Report {
    /**
     * One job.
     *
     * @param state "running", "succeeded", "failed" or "interrupted"
     * @param phase "queued", "working" or "cancelling", while it runs
     */
    public record Row(
            String id,
            String kind,
            Optional<String> volume,
            String state,
            Optional<String> phase,
            boolean cancelled,
            double progress,
            Optional<String> actor,
            Map<String, String> subject,
            Optional<String> waitsFor) {
        /** Describes an operation at this time of the metadata leader's clock. */
        public static Row of(OperationRow row, long nowMillis) {
            boolean interrupted = row.interrupted(nowMillis);
            return new Row(
                    row.id().toString(),
                    row.kind(),
                    Optional.of(row.volume()).filter(name -> !name.isEmpty()),
                    interrupted ? "interrupted" : row.state().name().toLowerCase(Locale.ROOT),
                    Optional.of(phaseOf(row))
                            .filter(_ -> row.state() == OperationRow.State.RUNNING && !interrupted),
                    row.cancelled(),
                    row.progress(),
                    row.details().map(OperationRow.Details::actor),
                    row.details().map(OperationRow.Details::subject).orElse(Map.of()),
                    Optional.of(row.result())
                            .filter(text ->
                                    row.state() == OperationRow.State.RUNNING
                                            && !interrupted
                                            && !row.queued()
                                            && !text.isEmpty()));
        }

        private static String phaseOf(OperationRow row) {
            if (row.cancelling()) {
                return "cancelling";
            }
            return row.queued() ? "queued" : "working";
        }
    }

    /** Builds the report from the metadata group's answer. */
    public static ApiJobsReport of(Answer.Operations answer) {
        return new ApiJobsReport(
                answer.operations().reversed().stream()
                        .map(row -> Row.of(row, answer.nowMillis()))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable("ID", "KIND", "VOLUME", "STATE", "PROGRESS", "ACTOR", "SUBJECT");
        for (Row job : jobs) {
            table.row(
                    job.id,
                    job.kind,
                    job.volume.orElse(""),
                    job.phase.orElse(job.cancelled ? "cancelled" : job.state),
                    (int) (100 * job.progress) + "%",
                    job.actor.orElse(""),
                    job.subject.entrySet().stream()
                            .filter(one -> !one.getKey().equals("volume"))
                            .map(Object::toString)
                            .collect(Collectors.joining(" ")));
        }
        return table.toString();
    }
}
