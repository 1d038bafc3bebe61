package io.ashlar.metadata.catalog;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.catalog.query.CoordinatorWork;
import io.ashlar.metadata.catalog.query.ServerSpace;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.EndedSnapshots;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A summary of the pending work and recent changes that storage servers need to learn of. The
 * leader uses it to build the {@link Notice} in each heartbeat answer, which tells a server which
 * queries to repeat. The summary is computed once for all servers, in one pass over the extents
 * that may need work.
 *
 * @param called the servers that must take over a volume, reread the rows of a volume that they
 *     coordinate, or keep space for a rewrite
 * @param serversSince the log index at which the leader last saw the servers table change
 * @param ended the total number of mirrors and snapshots removed so far
 * @param snapshotsEnded the number of snapshots removed so far
 * @param elsewhere for each server, how many of the removed snapshots were stored only on other
 *     servers; the server is not notified of those
 * @param slow the slow devices; a change of them counts as a change of the servers table
 * @param keyChanges the number of changes of the cluster's master keys, which count likewise
 */
public record Agenda(
        Set<ServerId> called,
        List<ServerRow> servers,
        long serversSince,
        long ended,
        long snapshotsEnded,
        Map<ServerId, Long> elsewhere,
        Set<DeviceId> slow,
        long keyChanges) {

    /**
     * A volume with more extents than this is assumed to be on every server, because finding its
     * servers would cost more than notifying all of them.
     */
    private static final int MAX_EXTENTS = 64;

    /** The inputs of an agenda. A cached agenda stays valid while they are unchanged. */
    public record Basis(
            long appliedIndex, Set<ServerId> cutOff, Map<ServerId, Set<MasterId>> keys) {
        /** Returns the inputs for tables at this log index. */
        public static Basis of(long appliedIndex, LeaderView leader) {
            Map<ServerId, Set<MasterId>> keys = new HashMap<>();
            leader.reports().forEach((server, report) -> keys.put(server, report.masterKeys()));
            return new Basis(appliedIndex, leader.cutOff(), keys);
        }
    }

    /**
     * Computes the agenda from tables that have applied at least this log index. A change of what
     * coordinators avoid counts as a change of the servers table.
     */
    public static Agenda of(
            TablesView tables,
            LeaderView leader,
            long appliedIndex,
            Optional<Agenda> before,
            Avoided avoidedBefore) {
        List<ServerRow> servers = tables.servers().rows();
        Set<DeviceId> slow = DeviceRow.slowIds(tables.devices().rows());
        long since =
                before.map(last ->
                                last.servers.equals(servers)
                                                && last.slow.equals(slow)
                                                && avoidedBefore.equals(leader.avoided())
                                        ? last.serversSince
                                        : Math.max(appliedIndex, last.serversSince + 1))
                        .orElse(appliedIndex);
        Set<ServerId> called = new HashSet<>(CoordinatorWork.serversWithWork(tables, leader));
        called.addAll(ServerSpace.reserving(tables));
        return new Agenda(
                called,
                servers,
                since,
                tables.tally().mirrorsGone() + tables.cluster().snapshotsEnded(),
                tables.cluster().snapshotsEnded(),
                before.map(last -> last.countElsewhere(tables, servers)).orElse(Map.of()),
                slow,
                EncryptionRule.row(tables).version());
    }

    /**
     * Returns the updated {@code elsewhere} counts. The snapshots removed since this agenda are
     * added for each server that stored none of them.
     */
    private Map<ServerId, Long> countElsewhere(TablesView tables, List<ServerRow> now) {
        List<SnapshotKey> keys = EndedSnapshots.since(tables, snapshotsEnded).orElse(List.of());
        if (keys.isEmpty()) {
            return elsewhere;
        }
        Set<ServerId> unconcerned = new HashSet<>();
        now.forEach(server -> unconcerned.add(server.id()));
        keys.stream()
                .map(SnapshotKey::volume)
                .distinct()
                .forEach(volume -> removeServersOf(tables, volume, unconcerned));
        Map<ServerId, Long> counts = new HashMap<>(elsewhere);
        unconcerned.forEach(server -> counts.merge(server, (long) keys.size(), Long::sum));
        return counts;
    }

    /**
     * Removes the servers that store the volume from {@code servers}. If the volume no longer
     * exists, none is removed: all servers are notified anyway, because its mirrors were removed.
     */
    private static void removeServersOf(TablesView tables, VolumeId volume, Set<ServerId> servers) {
        if (servers.isEmpty()) {
            return;
        }
        List<ExtentId> extents =
                tables.volumes().get(volume).map(VolumeRow::extents).orElse(List.of());
        if (extents.size() > MAX_EXTENTS) {
            servers.clear();
            return;
        }
        for (ExtentId extent : extents) {
            for (MirrorId mirror : tables.extents().require(extent).mirrors()) {
                servers.remove(Views.serverOf(tables, mirror));
            }
        }
    }

    /** Returns the notice for one server. */
    public Notice notice(ServerId server) {
        return new Notice(
                called.contains(server),
                serversSince + keyChanges,
                ended - elsewhere.getOrDefault(server, 0L));
    }
}
