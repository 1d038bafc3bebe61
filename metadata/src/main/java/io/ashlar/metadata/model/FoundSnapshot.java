package io.ashlar.metadata.model;

import java.util.Map;

/** A snapshot with its volume's name and its labels. The row has only its first snapshot point. */
public record FoundSnapshot(String volume, SnapshotRow row, Map<String, String> labels) {
    /** Copies and sorts the labels. */
    public FoundSnapshot {
        labels = Labels.sorted(labels);
    }
}
