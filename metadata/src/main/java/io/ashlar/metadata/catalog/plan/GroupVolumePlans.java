package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates changes of a replication group's volumes. Only the end of the list changes, so the
 * points and the common point stay valid for the others.
 */
final class GroupVolumePlans {
    private GroupVolumePlans() {}

    static Plan add(TablesView tables, Command.AddToReplication c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        List<VolumeId> added =
                ids(tables, c.volumes()).stream()
                        .filter(id -> !row.volumes().contains(id))
                        .toList();
        if (added.isEmpty()) {
            return Plan.DONE;
        }
        if (row.state().role() != GroupRole.PRIMARY || row.isSplit()) {
            throw Refusal.conflict(
                    "volumes can be added to group '%s' only at its one primary: see 'ashlar replication show %s'"
                            .formatted(c.name(), c.name()));
        }
        if (!row.status().peerCluster().isEmpty()
                && tables.table(Schema.PEER_SETTINGS).get(c.name()).isEmpty()) {
            throw Refusal.conflict(
                    "remote '%s' has not shown that it can add volumes to group '%s': upgrade both clusters, and wait for the next point"
                            .formatted(row.remote(), c.name()));
        }
        return changed(
                tables,
                row,
                row.volumes().size(),
                added,
                Collections.nCopies(added.size(), c.request()));
    }

    static Plan match(TablesView tables, Command.MatchVolumes c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        if (!row.id().equals(c.id()) || row.step() != c.step() || row.state().role().offers()) {
            throw new Refusal(
                    ErrorCode.FENCED, "replication group '" + c.name() + "' has changed meanwhile");
        }
        if (c.kept() > row.volumes().size()
                || c.kept() < sharedVolumes(row)
                || c.volumes().size() != c.additions().size()) {
            throw Refusal.conflict(
                    "group '%s' has other volumes at remote '%s', which may have been rolled back: promote this side with --force to keep its volumes, and then create the group again"
                            .formatted(c.name(), row.remote()));
        }
        return changed(tables, row, c.kept(), ids(tables, c.volumes()), c.additions());
    }

    /**
     * Returns how many volumes must stay. Those that a former primary has added, and never sent,
     * still have their own content, and can leave.
     */
    private static int sharedVolumes(ReplicationRow row) {
        ReplicationState state = row.state();
        return state.newest()
                        .filter(point -> point.kind() == ReplicationPoint.Kind.DIVERGED)
                        .isEmpty()
                ? row.volumes().size()
                : Math.max(
                        row.initialVolumes(),
                        state.base().map(base -> base.local().marks().size()).orElse(0));
    }

    private static List<VolumeId> ids(TablesView tables, List<String> names) {
        return names.stream().map(name -> Views.named(tables, name).id()).toList();
    }

    private static Plan changed(
            TablesView tables,
            ReplicationRow row,
            int kept,
            List<VolumeId> added,
            List<UUID> additions) {
        List<VolumeId> volumes =
                Stream.concat(row.volumes().stream().limit(kept), added.stream()).toList();
        ReplicationRow resized =
                row.withVolumes(
                        volumes,
                        Stream.concat(
                                        row
                                                .additions()
                                                .subList(0, kept - row.initialVolumes())
                                                .stream(),
                                        additions.stream())
                                .toList());
        Set<ExtentId> extents =
                ReplicationRule.extents(tables, resized).stream()
                        .map(ExtentRow::id)
                        .collect(Collectors.toSet());
        if (volumes.size() > ReplicationRow.MAX_VOLUMES
                || Set.copyOf(volumes).size() < volumes.size()
                || (row.state().role().offers() && extents.size() > VolumePlans.MAX_EXTENTS)) {
            throw Refusal.invalid(
                    "a replication group has at most %s different volumes, and %s extents"
                            .formatted(ReplicationRow.MAX_VOLUMES, VolumePlans.MAX_EXTENTS));
        }
        long moreLosses =
                ReplicationRule.losses(tables, resized) - ReplicationRule.losses(tables, row);
        return ReplicationPlans.revised(
                tables,
                row,
                resized.next(
                        row.settings(),
                        row.state().withExtents(extents, moreLosses),
                        row.status()));
    }
}
