package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.ops.cluster.Answers;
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
        return SpaceReport.of(expect(metadata.ask(query), Answer.SpaceUsage.class));
    }

    /** Returns the space of a volume and its snapshots. */
    public static VolumeSpaceReport volume(MetadataClient metadata, VolumeRow volume) {
        return expect(
                        metadata.ask(new Query.ShowVolumeUsage(List.of(volume.id()))),
                        Answer.VolumeUsages.class)
                .volumes()
                .stream()
                .findFirst()
                .map(VolumeSpaceReport::of)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "no volume '" + volume.name() + "'"));
    }

    /** Adds a volume's space to a report on it, if the leader's version accounts for space. */
    public static Report appendTo(Report report, MetadataClient metadata, VolumeId volume) {
        return new VolumeSpaceReport.Appended(
                report,
                volumes(metadata, List.of(volume)).stream().findFirst().map(VolumeSpaceReport::of));
    }

    /**
     * Returns the space of those volumes that exist; of none if the leader runs an earlier version.
     */
    public static List<VolumeUsage> volumes(MetadataClient metadata, List<VolumeId> volumes) {
        List<VolumeUsage> all = new ArrayList<>();
        for (List<VolumeId> batch :
                volumes.stream()
                        .gather(Gatherers.windowFixed(Query.ShowVolumeUsage.MAX_VOLUMES))
                        .toList()) {
            Answer answer = metadata.ask(new Query.ShowVolumeUsage(batch));
            if (isFromOldLeader(answer)) {
                break;
            }
            all.addAll(Answers.expect(answer, Answer.VolumeUsages.class).volumes());
        }
        return all;
    }

    private static boolean isFromOldLeader(Answer answer) {
        return answer instanceof Answer.Rejected rejected
                && rejected.code() == ErrorCode.WRONG_VERSION;
    }

    private static <A extends Answer> A expect(Answer answer, Class<A> type) {
        if (isFromOldLeader(answer)) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the metadata leader runs a version that does not account for space: upgrade the metadata peers");
        }
        return Answers.expect(answer, type);
    }
}
