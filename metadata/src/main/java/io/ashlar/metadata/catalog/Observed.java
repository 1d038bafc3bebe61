package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.Usage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the leader has observed about servers and metadata peers. It is kept in memory and is not
 * replicated.
 *
 * @param reports the last heartbeat report of each live server
 * @param cutOff live servers that are partitioned from most of the others; they get no new mirrors,
 *     and are not chosen as coordinators
 * @param levels the level of each reachable metadata peer's release, keyed by {@code id@host:port}
 * @param underWay the space on each device that is set aside for volumes whose creation has not
 *     been applied yet
 * @param nowMillis the leader's clock at its last check, in ms since 1970; 0 before the first check
 */
public record Observed(
        Map<ServerId, ServerReport> reports,
        Set<ServerId> cutOff,
        Map<String, Integer> levels,
        Map<DeviceId, Usage> underWay,
        long nowMillis) {

    /** The observations of a newly elected leader. */
    public static final Observed NOTHING = new Observed(Map.of(), Set.of(), Map.of());

    /** Copies the collections. */
    public Observed {
        reports = Map.copyOf(reports);
        cutOff = Set.copyOf(cutOff);
        levels = Map.copyOf(levels);
        underWay = Map.copyOf(underWay);
    }

    /** Creates observations without the time or creations in flight. */
    public Observed(
            Map<ServerId, ServerReport> reports,
            Set<ServerId> cutOff,
            Map<String, Integer> levels) {
        this(reports, cutOff, levels, Map.of(), 0);
    }

    /** Returns a copy whose reports carry these impairments. */
    public Observed withImpairments(Impairments found) {
        if (found.equals(impairments())) {
            return this;
        }
        Map<ServerId, ServerReport> judged = new HashMap<>(reports);
        judged.replaceAll((_, report) -> report.withLoad(report.load().withImpairments(found)));
        return new Observed(judged, cutOff, levels, underWay, nowMillis);
    }

    private Impairments impairments() {
        return reports.values().stream()
                .findAny()
                .map(report -> report.load().impairments())
                .orElse(Impairments.NONE);
    }

    Observed with(Map<DeviceId, Usage> making) {
        return new Observed(reports, cutOff, levels, making, nowMillis);
    }

    /**
     * Returns these observations as a view without the list of metadata peers, for checks that do
     * not need that list.
     */
    public LeaderView view() {
        return view(List.of(), nowMillis);
    }

    LeaderView view(List<String> peers, long clockMillis) {
        return new LeaderView(
                peers, levels, reports, cutOff, underWay, nowMillis, clockMillis, impairments());
    }
}
