package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.Map;

/** The space that clients can still write to each device, as far as its server has reported it. */
final class FreeSpace {

    private final Map<DeviceId, Long> free = new HashMap<>();

    /** Subtracts what rewrites have reserved, because other volumes cannot use it. */
    FreeSpace(TablesView tables, LeaderView leader) {
        leader.spaces().forEach((device, space) -> free.put(device, space.freeBytes()));
        RewriteRule.reservations(tables)
                .forEach((mirror, reservation) ->
                        free.computeIfPresent(
                                tables.locations().require(mirror).device(),
                                (_, bytes) -> bytes - reservation.remainingBytes()));
    }

    boolean hasFree(DeviceId device, long bytes) {
        return free.getOrDefault(device, 0L) >= bytes;
    }

    /** Whether the device accepts writes. */
    Verdict on(DeviceId device) {
        Long bytes = free.get(device);
        if (bytes == null) {
            return Verdict.UNKNOWN;
        }
        return bytes < SpaceLimits.FULL_BYTES ? Verdict.NO : Verdict.YES;
    }
}
