package io.ashlar.ops.volume;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/** Asks the metadata leader for the health of volumes. */
public final class Conditions {

    private Conditions() {}

    /** Returns the conditions by volume id, without those of volumes that no longer exist. */
    public static Map<VolumeId, VolumeCondition> of(
            MetadataClient metadata, List<VolumeId> volumes) {

        Map<VolumeId, VolumeCondition> all = new HashMap<>();
        for (List<VolumeId> page :
                volumes.stream().gather(Gatherers.windowFixed(VolumePages.PAGE)).toList()) {
            metadata.ask(new Query.ShowConditions(page), Answer.Conditions.class)
                    .conditions()
                    .forEach(one -> all.put(one.volume(), one));
        }
        return all;
    }

    /** Returns the conditions of listed volumes. */
    public static Map<VolumeId, VolumeCondition> of(
            MetadataClient metadata, Answer.Volumes listed) {
        return of(metadata, listed.volumes().stream().map(VolumeRow::id).toList());
    }

    /** Returns the paths of a volume's NVMe hosts. */
    public static List<HostPaths> ofHosts(MetadataClient metadata, VolumeView view) {
        if (!isPublishedToHosts(view)) {
            return List.of();
        }
        return metadata.ask(new Query.ListHostPaths(view.volume().id()), Answer.HostPathList.class)
                .hosts();
    }

    /** Returns the live servers whose state is unknown, because the leader has no report. */
    public static List<ServerId> unreported(Answer.Servers servers) {
        return servers.servers().stream()
                .filter(ServerRow::alive)
                .map(ServerRow::id)
                .filter(id -> !servers.reports().containsKey(id))
                .toList();
    }

    public static boolean isPublishedToHosts(VolumeView view) {
        return !view.volume().publications().hosts().isEmpty()
                || view.namedSnapshots().stream()
                        .anyMatch(row -> !row.publications().hosts().isEmpty());
    }
}
