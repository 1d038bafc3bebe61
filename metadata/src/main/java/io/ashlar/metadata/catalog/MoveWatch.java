package io.ashlar.metadata.catalog;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the moves of mirrors that should be cancelled although their target is up: it has filled up
 * or no longer qualifies, the move is no longer wanted, or the copy has stalled. Not thread-safe.
 */
final class MoveWatch {

    /**
     * A copy has stalled if no new mirror of its volume has grown for this long. The extents of a
     * volume share one copy rate, so a move may have to wait for the others.
     */
    private static final long STALL_NANOS = Duration.ofHours(1).toNanos();

    /** The largest reported size of a new mirror, and when it was first seen. */
    private record Progress(VolumeId volume, long bytes, long at) {}

    private final Map<MirrorId, Progress> progress = new HashMap<>();
    private final Set<MirrorId> seen = new HashSet<>();

    /** When a new mirror of each volume last grew. */
    private final Map<VolumeId, Long> grewAt = new HashMap<>();

    void restart() {
        progress.clear();
        grewAt.clear();
        seen.clear();
    }

    /** Forgets the moves that were not examined since the last call, because they have ended. */
    void endSweep() {
        progress.keySet().retainAll(seen);
        grewAt.keySet()
                .retainAll(
                        progress.values().stream()
                                .map(Progress::volume)
                                .collect(Collectors.toSet()));
        seen.clear();
    }

    /**
     * Examines the move in a row, whose new mirror is not in sync. The time is in nanoseconds of a
     * monotonic clock.
     */
    boolean isHopeless(
            TablesView tables, Map<ServerId, ServerReport> reports, ExtentRow row, long now) {
        MirrorMove move = row.move().orElseThrow();
        DeviceRow target = Views.device(tables, move.to());
        ServerReport report = reports.getOrDefault(target.server(), ServerReport.NONE);
        VolumePolicy policy = tables.volumes().require(row.volume()).policy();
        return (reports.containsKey(target.server())
                        && hasStalled(row.volume(), move.to(), report, now))
                || target.draining()
                || target.state() == DeviceState.FAILED
                || !policy.allowsClassOf(target)
                || (move.reason() == MirrorMove.Reason.DRAIN
                        && !Views.device(tables, move.from()).draining())
                || report.devices().stream()
                        .anyMatch(space ->
                                space.device().equals(target.id()) && SpaceRule.exhausted(space));
    }

    private boolean hasStalled(VolumeId volume, MirrorId mirror, ServerReport report, long now) {
        seen.add(mirror);
        long bytes =
                report.load().mirrors().stream()
                        .filter(size -> size.mirror().equals(mirror))
                        .mapToLong(ServerLoad.MirrorSize::allocatedBytes)
                        .sum();
        Progress last = progress.computeIfAbsent(mirror, _ -> new Progress(volume, bytes, now));
        if (bytes > last.bytes()) {
            progress.put(mirror, new Progress(volume, bytes, now));
            grewAt.put(volume, now);
        }
        return now - last.at() > STALL_NANOS
                && now - grewAt.getOrDefault(volume, last.at()) > STALL_NANOS;
    }
}
