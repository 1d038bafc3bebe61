package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MirrorStates;
import io.ashlar.metadata.model.ExtentMembers;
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

    /**
     * The most volumes in recovery at once. A takeover drops the suspect mirrors from the in-sync
     * set, so no further volume is taken over while these wait for their resyncs.
     */
    private static final int MAX_VOLUMES = 256;

    /** A volume that can be recovered. It is not due if its recovery has started. */
    private record Recovery(VolumeRow volume, ServerId coordinator, boolean due) {}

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
                .map(id -> tables.volumes().require(id))
                .flatMap(volume -> plan(tables, leader, states, volume).stream())
                .limit(MAX_VOLUMES)
                .filter(Recovery::due)
                .forEach(next ->
                        due.computeIfAbsent(next.coordinator, _ -> new ArrayList<>())
                                .add(next.volume));
        return due;
    }

    private static Optional<Recovery> plan(
            TablesView tables, LeaderView leader, MirrorStates states, VolumeRow volume) {
        List<ExtentMembers> extents =
                volume.extents().stream()
                        .map(id -> states.members(tables.extents().require(id)))
                        .toList();
        if (extents.stream().anyMatch(members -> members.recoverable() != Verdict.YES)) {
            return Optional.empty();
        }
        List<ServerRow> servers =
                ExtentMembers.servers(extents.getFirst().reachable()).stream()
                        .map(server -> tables.servers().require(server))
                        .toList();
        boolean due =
                CoordinatorWork.uncoordinated(tables, volume)
                        && extents.stream().anyMatch(members -> !members.suspect().isEmpty())
                        // The takeover must know of any rollback.
                        && extents.stream()
                                .flatMap(members -> members.suspect().stream())
                                .allMatch(states::isChecked);
        return CoordinatorWork.choose(tables, leader, states.availability(), volume, servers)
                .map(server -> new Recovery(volume, server, due));
    }
}
