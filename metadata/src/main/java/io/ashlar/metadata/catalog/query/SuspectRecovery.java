package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.ExtentMembers;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MirrorStates;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the idle volumes with an in-sync mirror that lost power. Only a takeover resyncs such a
 * mirror. Until then it does not count as a copy, so the takeover must not wait for a client.
 */
final class SuspectRecovery {

    /** The most volumes to take over at once. The next ones are listed as these finish. */
    private static final int MAX_VOLUMES = 256;

    private SuspectRecovery() {}

    /**
     * Returns the volumes that each server should take over. None of their takeovers would wait.
     */
    static Map<ServerId, List<VolumeRow>> due(TablesView tables, LeaderView leader) {
        MirrorStates states = new MirrorStates(tables, leader);
        Map<ServerId, List<VolumeRow>> due = new HashMap<>();
        states.suspectExtents()
                .map(ExtentRow::volume)
                .distinct()
                .map(id -> tables.volumes().get(id).orElseThrow())
                .filter(volume -> CoordinatorWork.uncoordinated(tables, volume))
                .flatMap(volume ->
                        coordinator(tables, leader, states, volume)
                                .map(server -> Map.entry(server, volume))
                                .stream())
                .limit(MAX_VOLUMES)
                .forEach(work ->
                        due.computeIfAbsent(work.getKey(), _ -> new ArrayList<>())
                                .add(work.getValue()));
        return due;
    }

    private static Optional<ServerId> coordinator(
            TablesView tables, LeaderView leader, MirrorStates states, VolumeRow volume) {
        List<ExtentMembers> extents =
                volume.extents().stream()
                        .map(id ->
                                ExtentMembers.of(
                                        tables, states, tables.extents().get(id).orElseThrow()))
                        .toList();
        if (extents.stream().anyMatch(members -> members.recoverable() != Verdict.YES)) {
            return Optional.empty();
        }
        List<ServerRow> servers =
                ExtentMembers.servers(extents.getFirst().reachable()).stream()
                        .map(server -> tables.servers().get(server).orElseThrow())
                        .toList();
        return CoordinatorWork.choose(tables, leader, states.availability(), volume, servers);
    }
}
