package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.PathStates;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Accumulates the servers' reports of NVMe connections in the leader's memory, and notes since when
 * hosts have lacked a path. Thread-safe. Times are nanoseconds of a monotonic clock.
 */
final class PathLedger {

    /** The interval between two searches for absent paths. */
    static final Duration SEARCH_INTERVAL = Duration.ofSeconds(5);

    /** A server reports every few seconds. After this time without one, its paths are unknown. */
    static final Duration REPORT_TIMEOUT = Duration.ofSeconds(20);

    /** The reports of one server process since its last report 0. */
    private static final class Source {
        final Holder process;

        /** Replaced by each change, because queries read it without a lock. */
        Map<HostSubsystem, NvmeConnection> connections = Map.of();

        boolean complete;
        long next;

        /** The time of the first poll after the last report; empty until that poll. */
        OptionalLong heardAt = OptionalLong.empty();

        Source(Holder process) {
            this.process = process;
        }
    }

    /** The server on which a host had its last path, and the number of its publication. */
    private record Loss(ServerId server, long publication) {}

    private final Map<ServerId, Source> sources = new HashMap<>();

    /** The last source of each server that a new process has replaced since the previous poll. */
    private final Map<ServerId, Source> replaced = new HashMap<>();

    private final Map<HostSubsystem, Loss> losses = new HashMap<>();
    private final Map<KnownPaths.Route, Long> absentSince = new HashMap<>();
    private Map<HostSubsystem, ServerId> lost = Map.of();
    private Set<KnownPaths.Route> overdue = Set.of();
    private OptionalLong searchedAt = OptionalLong.empty();
    private long polledAt;

    /** Discards everything, after an election. */
    synchronized void restart() {
        sources.clear();
        replaced.clear();
        losses.clear();
        absentSince.clear();
        lost = Map.of();
        overdue = Set.of();
    }

    /** Adds a report, and ignores a repeated one. Returns false if an earlier report is missing. */
    synchronized boolean add(Query.ReportPaths report) {
        Holder process = new Holder(report.server(), report.nonce());
        if (report.number() == 0) {
            Source earlier = sources.put(report.server(), new Source(process));
            if (earlier != null && !earlier.process.equals(process)) {
                replaced.putIfAbsent(report.server(), earlier);
            }
        }
        Source source = sources.get(report.server());
        if (source == null || !source.process.equals(process)) {
            return false;
        }
        if (report.number() != source.next) {
            return report.number() == source.next - 1;
        }
        if (!report.changed().isEmpty() || !report.closed().isEmpty()) {
            Map<HostSubsystem, NvmeConnection> next = new HashMap<>(source.connections);
            report.closed().forEach(next::remove);
            report.changed().stream()
                    .map(PathLedger::compact)
                    .forEach(connection -> next.put(connection.subsystem(), connection));
            source.connections = Collections.unmodifiableMap(next);
        }
        source.complete = report.complete();
        source.heardAt = OptionalLong.empty();
        source.next++;
        return true;
    }

    /** A peer has a small heap, so all connections of a host share one copy of its NQN. */
    private static NvmeConnection compact(NvmeConnection connection) {
        HostSubsystem key = connection.subsystem();
        return new NvmeConnection(
                new HostSubsystem(key.host().intern(), key.volume(), key.snapshot()),
                connection.accessible(),
                connection.authenticated(),
                connection.needsSecret(),
                connection.tls(),
                connection.previousKey());
    }

    /**
     * Forgets the processes whose sessions have ended, and searches for absent paths if that is
     * due. A process that was only frozen must then report everything again, because its hosts may
     * have given it up.
     */
    synchronized void poll(TablesView tables, long now) {
        polledAt = now;
        List<Source> ended = new ArrayList<>(replaced.values());
        replaced.clear();
        for (Source source : List.copyOf(sources.values())) {
            if (!LeaseRule.isLive(tables, source.process)) {
                ended.add(source);
                sources.remove(source.process.server());
            } else if (source.heardAt.isEmpty()) {
                source.heardAt = OptionalLong.of(now);
            }
        }
        boolean due =
                searchedAt.isEmpty() || now - searchedAt.getAsLong() >= SEARCH_INTERVAL.toNanos();
        updateLosses(tables, ended, due);
        if (due) {
            searchedAt = OptionalLong.of(now);
            search(tables, now);
        }
    }

    private void updateLosses(TablesView tables, List<Source> ended, boolean readTables) {
        boolean changed = losses.keySet().removeIf(this::isConnected);
        for (Source source : ended) {
            for (HostSubsystem key : source.connections.keySet()) {
                Optional<Long> number =
                        isConnected(key)
                                ? Optional.empty()
                                : tables.table(Schema.PUBLISHED).get(key);
                if (number.isPresent()) {
                    losses.put(key, new Loss(source.process.server(), number.get()));
                    changed = true;
                }
            }
        }
        if (readTables) {
            changed |=
                    losses.entrySet()
                            .removeIf(loss -> isOver(tables, loss.getKey(), loss.getValue()));
        }
        if (changed) {
            Map<HostSubsystem, ServerId> next = new HashMap<>();
            losses.forEach((key, loss) -> next.put(key, loss.server()));
            lost = Collections.unmodifiableMap(next);
        }
    }

    /** An operator ends the warning by unpublishing, or by forcing the server's removal. */
    private static boolean isOver(TablesView tables, HostSubsystem key, Loss loss) {
        return !tables.table(Schema.PUBLISHED).get(key).equals(Optional.of(loss.publication()))
                || tables.servers().get(loss.server()).isEmpty();
    }

    private boolean isConnected(HostSubsystem key) {
        return sources.values().stream().anyMatch(source -> source.connections.containsKey(key));
    }

    private void search(TablesView tables, long now) {
        Set<KnownPaths.Route> absent =
                sources.isEmpty() ? Set.of() : new PathStates(tables, known(tables)).absent();
        absentSince.keySet().retainAll(absent);
        Set<KnownPaths.Route> next = new HashSet<>();
        for (KnownPaths.Route route : absent) {
            if (now - absentSince.computeIfAbsent(route, _ -> now)
                    >= KnownPaths.GRACE_PERIOD.toNanos()) {
                next.add(route);
            }
        }
        overdue = Collections.unmodifiableSet(next);
    }

    /** Returns what the live processes have reported. */
    synchronized KnownPaths known(TablesView tables) {
        Map<ServerId, Map<HostSubsystem, NvmeConnection>> connections = new HashMap<>();
        sources.forEach((server, source) -> {
            if (source.complete
                    && polledAt - source.heardAt.orElse(polledAt) < REPORT_TIMEOUT.toNanos()
                    && LeaseRule.isLive(tables, source.process)) {
                connections.put(server, source.connections);
            }
        });
        return new KnownPaths(connections, lost, overdue);
    }
}
