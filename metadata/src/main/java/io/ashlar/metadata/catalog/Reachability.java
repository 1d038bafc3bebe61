package io.ashlar.metadata.catalog;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.health.ImpairmentDetector;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Tracks which servers can reach each other, from their heartbeat reports. The state is kept only
 * in the leader's memory. Thread-safe.
 *
 * <p>A report shows that one server cannot reach another, but not which of them is at fault. A
 * server therefore counts as cut off only if it is disconnected from more than half of the others.
 * The server with the most broken connections is marked first, and the remaining servers are then
 * evaluated without it. So if one server reports all others as unreachable, only that server is cut
 * off.
 */
public final class Reachability {

    private record LastReport(long nonce, ServerReport report) {}

    private final Map<ServerId, LastReport> lastReports = new HashMap<>();
    private final ClientLedger clients = new ClientLedger();
    private final SizeLedger sizes;
    private final PathLedger paths = new PathLedger();

    /** Creates a tracker without reports. */
    public Reachability() {
        this(Long.MAX_VALUE);
    }

    /** Creates a tracker that uses about this much memory at most for the sizes of mirrors. */
    public Reachability(long sizeBytes) {
        sizes = new SizeLedger(sizeBytes);
    }

    /** Discards all reports after an election. */
    public synchronized void restart() {
        lastReports.clear();
        clients.restart();
        sizes.restart();
        paths.restart();
    }

    /** Records the report that a heartbeat carries. */
    public synchronized void heard(Query.Heartbeat heartbeat) {
        lastReports.put(heartbeat.server(), new LastReport(heartbeat.nonce(), heartbeat.report()));
    }

    /** Records the clients that a server reports. */
    public void heard(Query.ReportClients report) {
        clients.add(report);
    }

    /** Admits or refuses a writer without a publication, at a monotonic time in nanoseconds. */
    public Answer admit(TablesView tables, Query.AdmitClient query, long now) {
        return clients.admit(tables, query, now);
    }

    /** Records the sizes that a server reports, and returns the answer for it. */
    public Answer heard(Query.ReportSizes report) {
        return sizes.add(report)
                ? new Answer.Done()
                : new Answer.Rejected(
                        ErrorCode.CONFLICT, "the leader lacks the earlier size reports");
    }

    /** Records the NVMe connections that a server reports, and returns the answer for it. */
    public Answer heard(Query.ReportPaths report) {
        return paths.add(report)
                ? new Answer.Done()
                : new Answer.Rejected(
                        ErrorCode.CONFLICT, "the leader lacks the earlier path reports");
    }

    /**
     * Notes which paths NVMe hosts have lost, and which clients have left. Call it before {@link
     * #reports}.
     *
     * @param now a monotonic time in nanoseconds
     */
    public void poll(TablesView tables, long now) {
        paths.poll(tables, now);
        clients.poll(now);
    }

    /**
     * Returns the last report of each live server process, each with the known sizes of all
     * mirrors, and the known paths of all NVMe hosts.
     */
    public synchronized Map<ServerId, ServerReport> reports(TablesView tables) {
        Map<ServerId, ServerReport> reports = new HashMap<>();
        List<ServerRow> servers = tables.servers().rows();
        Optional<KnownSizes> known = sizes.of(servers);
        KnownPaths connected = paths.known(tables);
        for (ServerRow row : servers) {
            Optional.ofNullable(lastReports.get(row.id()))
                    .filter(s -> row.alive() && s.nonce == row.nonce())
                    .map(s -> current(tables, s.report))
                    .map(report ->
                            known.map(all -> report.withLoad(report.load().withSizes(all)))
                                    .orElse(report))
                    .map(report ->
                            connected.equals(KnownPaths.NONE)
                                    ? report
                                    : report.withLoad(report.load().withPaths(connected)))
                    .ifPresent(report -> reports.put(row.id(), withClients(row, report)));
        }
        return reports;
    }

    private ServerReport withClients(ServerRow server, ServerReport report) {
        return clients.of(server)
                .map(known -> report.withLoad(report.load().withClients(known)))
                .orElse(report);
    }

    /**
     * Returns the report without the unreachable servers that have expired or restarted since it
     * was sent.
     */
    private static ServerReport current(TablesView tables, ServerReport report) {
        if (report.unreached().isEmpty()) {
            return report;
        }
        return new ServerReport(
                report.version(),
                report.unreached().stream()
                        .filter(u -> LeaseRule.isLive(tables, new Holder(u.server(), u.nonce())))
                        .toList(),
                report.devices(),
                report.reconnected(),
                report.volumes(),
                report.level(),
                report.masterKeys(),
                report.load());
    }

    /** Returns the servers that work much worse than the others. */
    public synchronized Impairments impairments(TablesView tables) {
        List<ServerRow> servers = tables.servers().rows();
        Map<ServerId, ProbeReport> probes = new HashMap<>();
        for (ServerRow row : servers) {
            Optional.ofNullable(lastReports.get(row.id()))
                    .filter(last -> last.nonce == row.nonce())
                    .flatMap(last -> last.report.load().probes())
                    .ifPresent(report -> probes.put(row.id(), report));
        }
        return ImpairmentDetector.find(servers, probes);
    }

    /** Returns the live servers that are partitioned from most of the others. */
    public static Set<ServerId> cutOff(TablesView tables, Map<ServerId, ServerReport> reports) {
        Map<ServerId, Set<ServerId>> apart = disconnectedPairs(reports);
        if (apart.isEmpty()) {
            return Set.of();
        }
        Set<ServerId> together = new HashSet<>(Views.liveServers(tables));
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
                return Collections.unmodifiableSet(cutOff);
            }
            together.remove(worst.get());
            cutOff.add(worst.get());
        }
    }

    /** Maps each server to those from which it is disconnected, in either direction. */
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
