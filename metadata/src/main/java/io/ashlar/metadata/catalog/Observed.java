package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.Usage;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a leader knows besides the tables, in its memory only.
 *
 * @param reports what living servers have said last
 * @param cutOff living servers that too many others do not reach, or that do not reach them: they
 *     get no mirrors and no volumes to coordinate
 * @param levels of the log that each peer is known to apply, as {@code id@host:port}
 * @param underWay what the volumes will take of each device that are being made
 * @param nowMillis the leader's clock at its last check, in ms since 1970; 0 before the first
 */
public record Observed(
        Map<ServerId, ServerReport> reports,
        Set<ServerId> cutOff,
        Map<String, Integer> levels,
        Map<DeviceId, Usage> underWay,
        long nowMillis) {

    /** Nothing: a leader that has begun a moment ago. */
    public static final Observed NOTHING = new Observed(Map.of(), Set.of(), Map.of());

    /** Copies the collections. */
    public Observed {
        reports = Map.copyOf(reports);
        cutOff = Set.copyOf(cutOff);
        levels = Map.copyOf(levels);
        underWay = Map.copyOf(underWay);
    }

    /** Without the time. */
    public Observed(
            Map<ServerId, ServerReport> reports,
            Set<ServerId> cutOff,
            Map<String, Integer> levels,
            Map<DeviceId, Usage> underWay) {
        this(reports, cutOff, levels, underWay, 0);
    }

    /** While no volume is being made. */
    public Observed(
            Map<ServerId, ServerReport> reports,
            Set<ServerId> cutOff,
            Map<String, Integer> levels) {
        this(reports, cutOff, levels, Map.of());
    }

    Observed with(Map<DeviceId, Usage> making) {
        return new Observed(reports, cutOff, levels, making, nowMillis);
    }

    /** For the checks that do not depend on the metadata peers. */
    LeaderView view() {
        return view(List.of());
    }

    LeaderView view(List<String> peers) {
        return new LeaderView(peers, levels, reports, cutOff, underWay, nowMillis);
    }
}
