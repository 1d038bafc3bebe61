package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.SpaceReport;
import io.ashlar.ops.report.VolumeSpaceReport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;

/** Asks the leader for the space of the cluster and of volumes. */
public final class SpaceQueries {

    private SpaceQueries() {}

    /** Returns the totals and a page of the largest volumes. */
    public static SpaceReport page(MetadataClient metadata, Query.ShowUsage query) {
        return SpaceReport.of(metadata.ask(query, Answer.SpaceUsage.class));
    }

    /** Returns the space of a volume and its snapshots. */
    public static VolumeSpaceReport volume(MetadataClient metadata, VolumeRow volume) {
        return metadata
                .ask(new Query.ShowVolumeUsage(List.of(volume.id())), Answer.VolumeUsages.class)
                .volumes()
                .stream()
                .findFirst()
                .map(VolumeSpaceReport::of)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "no volume '" + volume.name() + "'"));
    }

    /** Adds a volume's space to a report on it. */
    public static Report appendTo(Report report, MetadataClient metadata, VolumeId volume) {
        return new VolumeSpaceReport.Appended(
                report,
                volumes(metadata, List.of(volume)).stream().findFirst().map(VolumeSpaceReport::of));
    }

    /** Returns the space of those volumes that exist. */
    public static List<VolumeUsage> volumes(MetadataClient metadata, List<VolumeId> volumes) {
        List<VolumeUsage> all = new ArrayList<>();
        for (List<VolumeId> batch :
                volumes.stream()
                        .gather(Gatherers.windowFixed(Query.ShowVolumeUsage.MAX_VOLUMES))
                        .toList()) {
            all.addAll(
                    metadata.ask(new Query.ShowVolumeUsage(batch), Answer.VolumeUsages.class)
                            .volumes());
        }
        return all;
    }
}
