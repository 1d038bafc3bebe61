package io.ashlar.metadata.model;

import java.util.Map;

/** A row of the table of snapshots' labels. A snapshot without labels has none. */
public record SnapshotLabels(SnapshotKey snapshot, Map<String, String> labels) {
    /** Copies and sorts the labels. */
    public SnapshotLabels {
        labels = Labels.sorted(labels);
    }
}
