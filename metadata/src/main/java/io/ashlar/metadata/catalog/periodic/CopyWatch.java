package io.ashlar.metadata.catalog.periodic;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the repairs, resyncs, moves and flattens that have stalled. It runs on the leader, because
 * a copy may also stall without a coordinator. Copies take turns, so one counts as advancing while
 * any server of its extent advances or completes a copy. Not thread-safe.
 */
public final class CopyWatch {
    private static final int MAX_EXTENTS_PER_PASS = 256;
    private static final int MAX_REPORTED_VOLUMES = 64;
    private static final ExtentId FIRST = new ExtentId(1);
    private static final ExtentId LAST = new ExtentId(Long.MAX_VALUE);

    /** The copies that an extent needs, the servers that may run them, and since when. */
    private record Pending(List<StalledCopy> copies, List<ServerId> servers, long sinceNanos) {}

    private final NavigableMap<ExtentId, Pending> pending = new TreeMap<>();
    private final NavigableMap<ExtentId, Pending> stalled = new TreeMap<>();
    private final Map<ServerId, Long> advancedAt = new HashMap<>();

    private Map<VolumeId, Long> sourcePositions = Map.of();
    private ExtentId next = FIRST;

    /** Resets the state after an election. Every copy gets the full time again. */
    public void restart() {
        pending.clear();
        stalled.clear();
        advancedAt.clear();

        next = FIRST;
    }

    /** Examines a bounded number of extents. The time is in nanoseconds of a monotonic clock. */
    public void poll(TablesView tables, LeaderView leader, long now) {
        leader.reports()
                .forEach((server, report) -> {
                    if (report.volumes().stream().anyMatch(use -> use.copiedBytes() > 0)) {
                        advancedAt.put(server, now);
                    }
                });
        followSources(tables, now);
        List<ExtentId> page =
                tables.unsettled().page(next, LAST, MAX_EXTENTS_PER_PASS).stream()
                        .map(Map.Entry::getKey)
                        .toList();
        ExtentId end = page.size() < MAX_EXTENTS_PER_PASS ? LAST : page.getLast();
        Set<ExtentId> settled = new HashSet<>(pending.subMap(next, true, end, true).keySet());
        page.forEach(settled::remove);
        settled.forEach(extent -> forget(extent, now));
        if (!page.isEmpty()) {
            Availability availability = new Availability(tables, leader);
            Set<VolumeId> blocked = blocked(tables, leader);
            for (ExtentId extent : page) {
                ExtentRow row = tables.extents().require(extent);
                examine(
                        tables,
                        row,
                        blocked.contains(row.volume())
                                ? List.of()
                                : copies(tables, availability, row),
                        now);
            }
        }
        next = end.equals(LAST) ? FIRST : end;
    }

    /**
     * The copies of one runner take turns, so the progress of one counts for all their
     * coordinators.
     */
    private void followSources(TablesView tables, long now) {
        Map<VolumeId, Long> before = sourcePositions;
        List<SourceRow> sources = SourceRule.active(tables);
        sourcePositions =
                sources.stream()
                        .collect(
                                Collectors.toMap(
                                        SourceRow::volume, row -> row.progress().position()));
        Set<RunnerRow> advanced =
                sources.stream()
                        .filter(row ->
                                row.progress().position() > before.getOrDefault(row.volume(), 0L))
                        .flatMap(row -> SourceRule.runner(tables, row).stream())
                        .collect(Collectors.toSet());
        sources.stream()
                .filter(row ->
                        SourceRule.runner(tables, row).filter(advanced::contains).isPresent())
                .flatMap(row -> tables.volumes().require(row.volume()).lease().holder().stream())
                .forEach(holder -> advancedAt.put(holder.server(), now));
    }

    /** Returns the volumes whose copies wait for a reason that has its own warning. */
    private static Set<VolumeId> blocked(TablesView tables, LeaderView leader) {
        Set<VolumeId> blocked = new HashSet<>();
        SourceRule.active(tables).stream()
                .filter(row -> SourceRule.state(tables, row) != SourceStatus.State.COPYING)
                .forEach(row -> blocked.add(row.volume()));
        for (ServerReport report : leader.reports().values()) {
            report.load().unreadable().forEach(range -> blocked.add(range.volume()));
            report.load().demand().refused().stream()
                    .flatMap(copy -> tables.locations().get(copy.mirror()).stream())
                    .forEach(at -> blocked.add(tables.extents().require(at.extent()).volume()));
            report.load().demand().flattens().stream()
                    .filter(flatten -> !flatten.running())
                    .forEach(flatten -> blocked.add(flatten.volume()));
        }
        return blocked;
    }

    private static List<StalledCopy> copies(
            TablesView tables, Availability availability, ExtentRow row) {
        List<StalledCopy> copies = new ArrayList<>();
        if (row.current().stream().anyMatch(availability::has)) {
            row.mirrors().stream()
                    .filter(mirror ->
                            !row.inSync().contains(mirror) && !row.retiring().contains(mirror))
                    .filter(availability::has)
                    .filter(mirror -> !availability.mayBeKeptOut(row, mirror))
                    .forEach(mirror ->
                            copies.add(new StalledCopy(row.volume(), Optional.of(mirror))));
        }
        if (row.index() == 0
                && !SourceRule.isPaused(tables, row.volume())
                && FlattenRule.mustCopy(tables, tables.volumes().require(row.volume()))) {
            copies.add(new StalledCopy(row.volume(), Optional.empty()));
        }
        return copies;
    }

    private void examine(TablesView tables, ExtentRow row, List<StalledCopy> copies, long now) {
        Pending before = pending.get(row.id());
        boolean unchanged = before != null && before.copies.equals(copies);
        if (!unchanged) {
            forget(row.id(), now);
        }
        if (copies.isEmpty()) {
            return;
        }
        Pending current =
                new Pending(
                        copies,
                        servers(tables, row),
                        before != null && unchanged ? before.sinceNanos : now);
        pending.put(row.id(), current);
        long limit = StalledCopy.LIMIT.toNanos();
        if (now - current.sinceNanos > limit
                && current.servers.stream()
                        .allMatch(server ->
                                now - advancedAt.getOrDefault(server, current.sinceNanos)
                                        > limit)) {
            stalled.put(row.id(), current);
        } else {
            stalled.remove(row.id());
        }
    }

    /** Counts the end of a copy as progress, because a short copy may appear in no report. */
    private void forget(ExtentId extent, long now) {
        stalled.remove(extent);
        Pending ended = pending.remove(extent);
        if (ended != null) {
            ended.servers.forEach(server -> advancedAt.put(server, now));
        }
    }

    /** Returns the coordinator, if there is one, and the servers of the mirrors. */
    private static List<ServerId> servers(TablesView tables, ExtentRow row) {
        return Stream.concat(
                        tables
                                .volumes()
                                .require(row.volume())
                                .lease()
                                .holder()
                                .map(Holder::server)
                                .stream(),
                        row.mirrors().stream().map(mirror -> Views.serverOf(tables, mirror)))
                .distinct()
                .toList();
    }

    /** Returns one stalled copy of each of the first volumes that have one. */
    public List<StalledCopy> stalled() {
        Set<VolumeId> volumes = new HashSet<>();
        return stalled.values().stream()
                .map(extent -> extent.copies.getFirst())
                .filter(copy -> volumes.add(copy.volume()))
                .limit(MAX_REPORTED_VOLUMES)
                .toList();
    }
}
