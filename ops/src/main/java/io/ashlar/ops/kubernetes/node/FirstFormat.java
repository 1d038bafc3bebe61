package io.ashlar.ops.kubernetes.node;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.ClaimName;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a volume may be formatted. Half a file system looks like a user's data, so a
 * label marks the volume from before mkfs writes until it is staged. Any node can then repeat an
 * interrupted format. The label's value is the volume's id, so it means nothing on a copy.
 *
 * @param hasData asks the cluster whether any block of the volume is allocated
 */
record FirstFormat(MetadataClient metadata, VolumeRow volume, BooleanSupplier hasData) {

    private static final String LABEL = ClaimName.LABEL_PREFIX + "formatting";

    private String id() {
        return Long.toString(volume.id().value());
    }

    boolean wasInterrupted() {
        return id().equals(metadata.volume(volume.name()).volume().labels().get(LABEL));
    }

    void begin() {
        metadata.submit(
                new Command.SetLabels(volume.name(), Map.of(LABEL, id()), Set.of()),
                Answer.Volume.class);
    }

    /** Must succeed before a pod can write. */
    void end() {
        if (metadata.volume(volume.name()).volume().labels().containsKey(LABEL)) {
            metadata.submit(
                    new Command.SetLabels(volume.name(), Map.of(), Set.of(LABEL)),
                    Answer.Volume.class);
        }
    }
}
