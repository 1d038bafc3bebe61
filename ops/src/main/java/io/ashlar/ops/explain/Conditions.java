package io.ashlar.ops.explain;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Asks the metadata leader for the health of volumes. A leader of an earlier version has none. */
public final class Conditions {

    private Conditions() {}

    /** Returns the conditions by volume id, without those of volumes that no longer exist. */
    public static Map<VolumeId, VolumeCondition> of(
            MetadataClient metadata, List<VolumeId> volumes) {
        return of(metadata::ask, volumes);
    }

    /** Like the other form. {@code group} may return or throw a rejection. */
    public static Map<VolumeId, VolumeCondition> of(
            Function<Query, Answer> group, List<VolumeId> volumes) {
        Map<VolumeId, VolumeCondition> all = new HashMap<>();
        for (List<VolumeId> page :
                volumes.stream().gather(Gatherers.windowFixed(VolumePages.PAGE)).toList()) {
            ask(group, new Query.ShowConditions(page), Answer.Conditions.class)
                    .ifPresent(
                            found -> found.conditions().forEach(one -> all.put(one.volume(), one)));
        }
        return all;
    }

    /** Returns the conditions of listed volumes. {@code group} may return or throw a rejection. */
    public static Map<VolumeId, VolumeCondition> of(
            Function<Query, Answer> group, Answer.Volumes listed) {
        return of(group, listed.volumes().stream().map(VolumeRow::id).toList());
    }

    /** Returns the conditions of volumes that have been read. */
    public static Map<VolumeId, VolumeCondition> ofViews(
            MetadataClient metadata, List<VolumeView> views) {
        return of(metadata, views.stream().map(view -> view.volume().id()).toList());
    }

    /** Returns the condition of one volume. */
    public static Optional<VolumeCondition> of(MetadataClient metadata, VolumeId volume) {
        return Optional.ofNullable(of(metadata, List.of(volume)).get(volume));
    }

    /**
     * Returns the paths of a volume's NVMe hosts. {@code group} may return or throw a rejection.
     */
    public static List<HostPaths> ofHosts(Function<Query, Answer> group, VolumeView view) {
        if (!NvmeDiagnosis.isPublished(view)) {
            return List.of();
        }
        return ask(group, new Query.ListHostPaths(view.volume().id()), Answer.HostPathList.class)
                .map(Answer.HostPathList::hosts)
                .orElse(List.of());
    }

    /** Returns the live servers whose state is unknown, because the leader has no report. */
    public static List<ServerId> unreported(Answer.Servers servers) {
        return servers.servers().stream()
                .filter(row -> row.state() == ServerState.ALIVE)
                .map(ServerRow::id)
                .filter(id -> !servers.reports().containsKey(id))
                .toList();
    }

    /** Counts the volumes that cannot be read or written. Each of them causes a problem. */
    public static Optional<Answer.Outages> outages(MetadataClient metadata, Answer.Status status) {
        return status.problems().isEmpty()
                ? Optional.of(new Answer.Outages(0, 0))
                : ask(metadata::ask, new Query.CountOutages(), Answer.Outages.class);
    }

    private static <A extends Answer> Optional<A> ask(
            Function<Query, Answer> group, Query query, Class<A> expected) {
        return Rejections.ifSupported(() -> Rejections.expect(group.apply(query), expected));
    }
}
