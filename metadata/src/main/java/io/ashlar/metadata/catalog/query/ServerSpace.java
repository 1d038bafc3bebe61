package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells servers what space to keep for rewrites, and which of their flattens and resyncs may copy.
 */
public final class ServerSpace {

    /** The most unsettled extents to read, besides those whose copy a device has refused. */
    private static final int MAX_UNSETTLED = 256;

    private ServerSpace() {}

    public static Answer.Space answer(TablesView tables, LeaderView leader, ServerId server) {
        List<MirrorReservation> reservations = new ArrayList<>();
        new TreeMap<>(RewriteRule.reservations(tables))
                .forEach((mirror, reserved) -> {
                    LocationRow at = tables.locations().require(mirror);
                    if (at.server().equals(server)) {
                        reservations.add(
                                new MirrorReservation(
                                        at.device(),
                                        mirror,
                                        reserved.totalBytes(),
                                        reserved.remainingBytes()));
                    }
                });
        List<VolumeId> asking =
                leader.report(server).load().demand().flattens().stream()
                        .map(SpaceDemand.Flatten::volume)
                        .toList();
        Map<VolumeId, Long> granted = new HashMap<>();
        if (!asking.isEmpty()) {
            granted.putAll(SpaceRule.of(tables, leader).grantedFlattens());
            granted.keySet().retainAll(asking);
        }
        return new Answer.Space(reservations, granted, awaited(tables, leader, server), true);
    }

    /** Returns the server's out-of-sync mirrors for which writes wait. */
    private static List<MirrorId> awaited(TablesView tables, LeaderView leader, ServerId server) {
        Set<DeviceId> missing = new Availability(tables, leader).missing();
        Stream<ExtentId> refused =
                leader.report(server).load().demand().refused().stream()
                        .flatMap(copy -> tables.locations().get(copy.mirror()).stream())
                        .map(LocationRow::extent);
        Stream<ExtentId> unsettled =
                Views.unsettled(tables, MAX_UNSETTLED).stream().map(Map.Entry::getKey);
        return Stream.concat(refused, unsettled)
                .distinct()
                .map(id -> tables.extents().require(id))
                .filter(row -> Availability.writesWait(tables, row, missing))
                .flatMap(row ->
                        row.mirrors().stream().filter(mirror -> !row.current().contains(mirror)))
                .filter(mirror -> Views.serverOf(tables, mirror).equals(server))
                .toList();
    }

    /** Returns the servers that must keep space for a rewrite. */
    public static Set<ServerId> reserving(TablesView tables) {
        return RewriteRule.reservations(tables).keySet().stream()
                .map(mirror -> Views.serverOf(tables, mirror))
                .collect(Collectors.toSet());
    }
}
