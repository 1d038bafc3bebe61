package io.ashlar.ops.snapshot.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A snapshot, as the API shows it. */
record Snapshot(
        String volume,
        String name,
        long id,
        long size,
        @TextForm(time = true) String at,
        @JsonPropertyDescription("In seconds.") long age,
        @TextForm(values = {"planned", "taken"}) String state,
        @JsonPropertyDescription("The id of its group; 0 if it was taken alone.") long group,
        @JsonPropertyDescription("The id of the schedule that took it; 0 for none.") long schedule,
        @JsonPropertyDescription("Absent if it has none, and in the answer to its creation.")
                Optional<Map<String, String>> labels)
        implements Located {
    static Snapshot of(FoundSnapshot found) {
        return of(
                SnapshotsReport.Snapshot.of(found.volume(), found.row(), Instant.now()),
                found.labels());
    }

    static Snapshot of(SnapshotsReport.Snapshot row, Map<String, String> labels) {
        return new Snapshot(
                row.volume(),
                row.name(),
                row.id(),
                row.size(),
                row.at(),
                row.age(),
                row.state(),
                row.group(),
                row.schedule(),
                Optional.of(labels).filter(_ -> !labels.isEmpty()));
    }

    @Override
    public String location() {
        return "/v1/volumes/" + volume + "/snapshots/" + name;
    }
}
