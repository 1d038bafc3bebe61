package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.EndedSnapshots;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RecoveryRule;
import io.ashlar.metadata.catalog.rules.RollbackRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Answers a server's queries about its mirrors: which mirrors and snapshots to keep, which
 * snapshots were removed, and which mirrors are in sync.
 */
public final class MirrorLists {

    private MirrorLists() {}

    public static Answer answer(TablesView tables, Query.ListMirrors q) {
        // Reject an unknown server instead of sending an empty list. It may belong to another
        // cluster, and would delete all its mirrors.
        ServerId server = Views.server(tables, q.server()).id();
        ClusterRow cluster = tables.cluster();
        long gone = tables.tally().mirrorsGone();
        if (cluster.snapshotsEnded() == q.snapshotsEnded() && gone == q.mirrorsGone()) {
            return Answer.MirrorsOn.unchanged(cluster.snapshotsEnded(), gone);
        }
        Optional<List<SnapshotKey>> ended =
                q.incremental() || cluster.snapshotsEnded() == q.snapshotsEnded()
                        ? EndedSnapshots.since(tables, q.snapshotsEnded())
                        : Optional.empty();
        boolean listsSnapshots = ended.isEmpty();
        boolean listsMirrors = listsSnapshots || gone != q.mirrorsGone();
        Map<MirrorId, VolumeId> mirrors = listsMirrors ? placed(tables, server) : Map.of();
        return new Answer.MirrorsOn(
                List.copyOf(mirrors.keySet()),
                listsMirrors ? cluster.knownMirrors() : KnownIds.NONE,
                listsSnapshots ? snapshots(tables, mirrors.values()) : Map.of(),
                listsSnapshots ? cluster.knownSnapshots() : KnownIds.NONE,
                cluster.snapshotsEnded(),
                gone,
                byVolume(ended.orElse(List.of())));
    }

    private static Map<MirrorId, VolumeId> placed(TablesView tables, ServerId server) {
        Map<MirrorId, VolumeId> mirrors = new LinkedHashMap<>();
        for (DeviceRow device : Views.devicesOf(tables, server).toList()) {
            Views.scanMirrors(
                    tables, device.id(), (key, at) -> mirrors.put(key.mirror(), at.volume()));
        }
        return mirrors;
    }

    /**
     * Returns the snapshots of these volumes. The scan jumps over volumes without snapshots, which
     * are the majority on most servers.
     */
    private static Map<VolumeId, Set<SnapshotId>> snapshots(
            TablesView tables, Collection<VolumeId> volumes) {
        TreeSet<VolumeId> sorted = new TreeSet<>(volumes);
        List<SnapshotKey> keys = new ArrayList<>();
        VolumeId volume = sorted.isEmpty() ? null : sorted.getFirst();
        while (volume != null) {
            var next =
                    tables.snapshots()
                            .page(SnapshotKey.first(volume), SnapshotKey.last(sorted.getLast()), 1);
            if (next.isEmpty()) {
                break;
            }
            VolumeId found = next.getFirst().getKey().volume();
            if (sorted.contains(found)) {
                keys.addAll(
                        tables.snapshots().keys(SnapshotKey.first(found), SnapshotKey.last(found)));
            }
            volume = sorted.higher(found);
        }
        return byVolume(keys);
    }

    private static Map<VolumeId, Set<SnapshotId>> byVolume(List<SnapshotKey> keys) {
        Map<VolumeId, Set<SnapshotId>> snapshots = new TreeMap<>();
        for (SnapshotKey key : keys) {
            snapshots.computeIfAbsent(key.volume(), _ -> new TreeSet<>()).add(key.snapshot());
        }
        return snapshots;
    }

    /** Lists the first mirrors on a server that an override could promote. */
    public static Answer candidates(TablesView tables, Query.ListOverrideCandidates q) {
        return new Answer.Mirrors(
                RecoveryRule.candidates(tables, q.server()).stream()
                        .limit(MirrorCheck.MAX_CANDIDATES)
                        .map(LocationRow::mirror)
                        .toList());
    }

    /** Selects the unlisted mirrors that their server must not delete. */
    public static Answer needed(TablesView tables, LeaderView leader, Query.SelectNeededMirrors q) {
        return new Answer.Mirrors(
                q.mirrors().stream()
                        .filter(found -> RecoveryRule.isNeeded(tables, leader, found))
                        .map(UnlistedMirror::mirror)
                        .toList());
    }

    public static Answer inSync(TablesView tables, Query.ListInSyncMirrors q) {
        DeviceMirror from =
                new DeviceMirror(
                        q.device(), new MirrorId(Math.clamp(q.after(), 0, Long.MAX_VALUE - 1) + 1));
        List<Map.Entry<DeviceMirror, VolumeExtent>> page =
                tables.placed().page(from, DeviceMirror.last(q.device()), RollbackRule.MAX_ITEMS);
        List<InSyncMirror> mirrors = new ArrayList<>();
        for (Map.Entry<DeviceMirror, VolumeExtent> placed : page) {
            MirrorId mirror = placed.getKey().mirror();
            ExtentRow row = tables.extents().require(placed.getValue().extent());
            if (!row.history().isEmpty() && row.current().contains(mirror)) {
                mirrors.add(
                        new InSyncMirror(mirror, row.volume(), row.setVersion(), row.flushed()));
            }
        }
        return new Answer.InSyncMirrors(
                mirrors,
                page.size() < RollbackRule.MAX_ITEMS
                        ? 0
                        : page.getLast().getKey().mirror().value());
    }
}
