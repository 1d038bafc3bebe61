package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Which servers reach each other, by what they report with their heartbeats. In the leader's memory
 * only. Thread-safe; time is passed in, as nanoseconds of any monotonic clock.
 *
 * <p>A report says that one server finds no way to another; which of the two is at fault, it cannot
 * say. So a server counts as cut off only if it and more than half of the others do not reach each
 * other, the worst first: a single one that reports everybody is cut off itself, and spoils nobody.
 */
public final class Reachability {

    private record LastReport(long nonce, ServerReport report) {}

    private final Map<ServerId, LastReport> lastReports = new HashMap<>();

    /** Knows nothing. */
    public Reachability() {}

    /** A new leadership begins: what the last leader was told is not known here. */
    public synchronized void restart() {
        lastReports.clear();
    }

    /** Counts a heartbeat. */
    public synchronized void heard(Query.Heartbeat heartbeat) {
        lastReports.put(heartbeat.server(), new LastReport(heartbeat.nonce(), heartbeat.report()));
    }

    /** What the processes that are alive have said last. */
    public synchronized Map<ServerId, ServerReport> reports(TablesView tables) {
        Map<ServerId, ServerReport> reports = new HashMap<>();
        for (ServerRow row : tables.servers().rows()) {
            Optional.ofNullable(lastReports.get(row.id()))
                    .filter(s -> row.state() == ServerState.ALIVE && s.nonce == row.nonce())
                    .ifPresent(s -> reports.put(row.id(), current(tables, s.report)));
        }
        return reports;
    }

    /** Without what concerns servers that are gone, or another process of them. */
    private static ServerReport current(TablesView tables, ServerReport report) {
        if (report.unreached().isEmpty()) {
            return report;
        }
        return new ServerReport(
                report.version(),
                report.unreached().stream()
                        .filter(u ->
                                tables.servers()
                                        .get(u.server())
                                        .filter(row -> row.state() == ServerState.ALIVE)
                                        .filter(row -> row.nonce() == u.nonce())
                                        .isPresent())
                        .toList(),
                report.devices(),
                report.reconnected(),
                report.volumes(),
                report.abilities(),
                report.masterKeys());
    }

    /** The living servers that are cut off from too many of the others. */
    public static Set<ServerId> cutOff(TablesView tables, Map<ServerId, ServerReport> reports) {
        Map<ServerId, Set<ServerId>> apart = disconnectedPairs(reports);
        if (apart.isEmpty()) {
            return Set.of();
        }
        Set<ServerId> together = new HashSet<>();
        tables.servers().rows().stream()
                .filter(row -> row.state() == ServerState.ALIVE)
                .forEach(row -> together.add(row.id()));
        Set<ServerId> cutOff = new TreeSet<>();
        ToLongFunction<ServerId> disconnected =
                s -> apart.getOrDefault(s, Set.of()).stream().filter(together::contains).count();
        while (true) {
            Optional<ServerId> worst =
                    together.stream()
                            .filter(s -> 2 * disconnected.applyAsLong(s) > together.size() - 1)
                            .max(
                                    Comparator.comparingLong(disconnected)
                                            .thenComparingLong(s -> missedBy(s, together, reports))
                                            .thenComparing(Comparator.naturalOrder()));
            if (worst.isEmpty()) {
                return cutOff;
            }
            together.remove(worst.get());
            cutOff.add(worst.get());
        }
    }

    /** From which others each server is apart, in either direction. */
    private static Map<ServerId, Set<ServerId>> disconnectedPairs(
            Map<ServerId, ServerReport> reports) {
        Map<ServerId, Set<ServerId>> apart = new HashMap<>();
        reports.forEach((from, report) -> {
            for (ServerReport.Unreached to : report.unreached()) {
                apart.computeIfAbsent(from, _ -> new HashSet<>()).add(to.server());
                apart.computeIfAbsent(to.server(), _ -> new HashSet<>()).add(from);
            }
        });
        return apart;
    }

    private static long missedBy(
            ServerId server, Set<ServerId> others, Map<ServerId, ServerReport> reports) {
        return others.stream().filter(other -> misses(reports, other, server)).count();
    }

    private static boolean misses(Map<ServerId, ServerReport> reports, ServerId from, ServerId to) {
        return reports.getOrDefault(from, ServerReport.NONE).unreached().stream()
                .anyMatch(u -> u.server().equals(to));
    }
}
