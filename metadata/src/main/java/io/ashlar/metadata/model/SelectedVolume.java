package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.List;

/** A row of the table of the volumes that match at least one selector. */
public record SelectedVolume(VolumeId volume, List<Assignment> assignments) {

    /** Copies the list. */
    public SelectedVolume {
        assignments = List.copyOf(assignments);
    }
}
