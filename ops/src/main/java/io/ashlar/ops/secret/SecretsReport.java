package io.ashlar.ops.secret;

import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.util.List;
import java.util.Optional;

/** The cluster's secrets, without their values. */
public record SecretsReport(List<Entry> secrets, List<Warning> problems) implements Report {
    /**
     * One secret.
     *
     * @param since when the cluster got it, in ISO 8601 form; empty if no time was recorded
     * @param replace how to replace it
     */
    public record Entry(
            String kind,
            String name,
            Optional<String> since,
            Optional<Long> ageSeconds,
            String replace) {}

    @Override
    public String text() {
        TextTable table = new TextTable("KIND", "NAME", "AGE", "REPLACE WITH");
        secrets.forEach(one ->
                table.row(
                        one.kind,
                        one.name,
                        one.ageSeconds.map(SnapshotsReport::age).orElse("unknown"),
                        one.replace));
        return table + Warning.text(problems);
    }
}
