package io.ashlar.ops.cluster;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeUsage;
import java.util.List;
import java.util.stream.Gatherers;

/** Asks the leader for the space of any number of volumes. */
public final class SpaceQueries {

    private SpaceQueries() {}

    /** Returns the space of those volumes that exist. */
    public static List<VolumeUsage> volumes(MetadataClient metadata, List<VolumeId> volumes) {
        return volumes.stream()
                .gather(Gatherers.windowFixed(Query.ShowVolumeUsage.MAX_VOLUMES))
                .map(batch ->
                        metadata.ask(new Query.ShowVolumeUsage(batch), Answer.VolumeUsages.class))
                .flatMap(answer -> answer.volumes().stream())
                .toList();
    }
}
