package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import java.util.Map;

/** A row of the table of snapshots' labels. A snapshot without labels has none. */
@Internal
public record SnapshotLabels(SnapshotKey snapshot, Map<String, String> labels) {
    /** Copies and sorts the labels. */
    public SnapshotLabels {
        labels = Labels.sorted(labels);
    }
}
