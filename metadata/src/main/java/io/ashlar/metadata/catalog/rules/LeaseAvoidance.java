package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps leases off the servers that are impaired or cut off, if a healthy server can coordinate the
 * volume without them. Grants, handovers and background work all use this rule.
 */
public final class LeaseAvoidance {

    private LeaseAvoidance() {}

    /** Whether a server should coordinate only the volumes that no other server can. */
    public static boolean isAvoided(LeaderView leader, ServerId server) {
        return leader.impairments().has(server) || leader.cutOff().contains(server);
    }

    /**
     * Whether another server must coordinate the volume. If this one cannot forward requests, its
     * own clients then lose the volume. That is accepted only to keep two copies in sync.
     */
    public static boolean forbids(
            TablesView tables, LeaderView leader, VolumeRow volume, ServerId server) {
        return forbidden(tables, leader, server).test(volume);
    }

    /** Like {@link #forbids}, but reads the state of the cluster once for many volumes. */
    public static Predicate<VolumeRow> forbidden(
            TablesView tables, LeaderView leader, ServerId server) {
        if (!isAvoided(leader, server)) {
            return _ -> false;
        }
        MirrorStates states = new MirrorStates(tables, leader);
        int needed = canForward(leader, server) ? 1 : 2;
        return volume ->
                Views.extents(tables, volume)
                        .allMatch(extent ->
                                Availability.copies(
                                                tables,
                                                extent.current().stream()
                                                        .filter(states::isCopy)
                                                        .filter(mirror ->
                                                                canCoordinate(
                                                                        tables, leader, volume,
                                                                        mirror)))
                                        >= needed);
    }

    /** Returns the healthy ones of these servers, or else those that may coordinate the volume. */
    public static List<ServerRow> preferred(
            TablesView tables, LeaderView leader, VolumeRow volume, List<ServerRow> servers) {
        List<ServerRow> healthy =
                servers.stream().filter(row -> !isAvoided(leader, row.id())).toList();
        return healthy.isEmpty()
                ? servers.stream()
                        .filter(row -> !forbids(tables, leader, volume, row.id()))
                        .toList()
                : healthy;
    }

    private static boolean canForward(LeaderView leader, ServerId server) {
        return leader.report(server).unreached().isEmpty()
                && Optional.ofNullable(leader.impairments().servers().get(server))
                        .filter(fault -> fault.cause() == Impairments.Cause.LARGE_PACKETS_LOST)
                        .isEmpty();
    }

    private static boolean canCoordinate(
            TablesView tables, LeaderView leader, VolumeRow volume, MirrorId mirror) {
        ServerId server = Views.serverOf(tables, mirror);
        return leader.reports().containsKey(server)
                && !isAvoided(leader, server)
                && tables.servers().require(server).inService()
                && KeyHolders.canServe(leader.reports(), volume, server);
    }
}
