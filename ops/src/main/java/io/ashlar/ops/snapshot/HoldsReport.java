package io.ashlar.ops.snapshot;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Hold;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The reasons why snapshots are still needed. */
public record HoldsReport(List<Row> holds) implements Report {

    /**
     * One hold.
     *
     * @param kind "rewrite", "process", "backup-schedule", "publication" or "clone"
     * @param id the id with which the hold of a process is released
     * @param active false if its owner has stopped sending heartbeats
     */
    public record Row(
            String snapshot, String kind, Optional<String> id, String owner, boolean active) {

        private static Row of(Hold hold) {
            return new Row(
                    hold.snapshot(),
                    hold.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    Optional.of(hold.id()).filter(id -> !id.isEmpty()),
                    hold.owner(),
                    hold.active());
        }
    }

    /** Builds the report from the metadata group's answer. */
    public static HoldsReport of(Answer.Holds answer) {
        return new HoldsReport(answer.holds().stream().map(Row::of).toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("SNAPSHOT", "KIND", "ID", "STATE", "OWNER");
        holds.forEach(row ->
                table.row(
                        row.snapshot,
                        row.kind,
                        row.id.orElse(""),
                        row.active ? "active" : "owner gone",
                        row.owner));
        return table.toString();
    }
}
