package io.ashlar.ops.snapshot.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A snapshot, as the API shows it. */
record Snapshot(
        @JsonUnwrapped SnapshotsReport.Snapshot row,
        @JsonPropertyDescription("Absent if it has none, and in the answer to its creation.")
                Optional<Map<String, String>> labels)
        implements Located {
    static Snapshot of(FoundSnapshot found) {
        return of(
                SnapshotsReport.Snapshot.of(found.volume(), found.row(), Instant.now()),
                found.labels());
    }

    static Snapshot of(SnapshotsReport.Snapshot row, Map<String, String> labels) {
        return new Snapshot(row, Optional.of(labels).filter(_ -> !labels.isEmpty()));
    }

    @Override
    public String location() {
        return "/v1/volumes/" + row.volume() + "/snapshots/" + row.name();
    }
}
