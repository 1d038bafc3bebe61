package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.NodeNqn;
import io.ashlar.dataplane.nvme.ConnectedHost;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.NvmeConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tells the leader which NVMe hosts are connected to this server. A report has only the changes. A
 * leader that lacks the earlier reports refuses the next one, and then gets all connections again.
 * One thread calls it.
 */
public final class PathReports {

    /** The delay between two polls of the controllers. */
    public static final Duration INTERVAL = Duration.ofMillis(500);

    /** Without changes, an empty report is sent after this time, to find a new leader. */
    static final Duration IDLE_INTERVAL = Duration.ofSeconds(3);

    /** The most changes in one report. */
    static final int MAX_ENTRIES = 2048;

    private final Holder self;
    private final ReportQueue unsent;
    private final Supplier<List<ConnectedHost>> controllers;

    /** What the leader has once {@link #unsent} is empty. */
    private Map<HostSubsystem, NvmeConnection> reported = Map.of();

    private long queuedAt;

    public PathReports(
            Holder self, MetadataClient client, Supplier<List<ConnectedHost>> controllers) {
        this.self = self;
        this.unsent = new ReportQueue(client);
        this.controllers = controllers;
    }

    /**
     * Reports the changes.
     *
     * @param now a monotonic time in nanoseconds
     */
    public void poll(long now) {
        unsent.report(() -> queueChanges(now));
    }

    private void queueChanges(long now) {
        boolean initial = unsent.atStart();
        if (initial) {
            reported = Map.of();
        }
        Map<HostSubsystem, NvmeConnection> all = new HashMap<>();
        controllers.get().stream()
                .map(PathReports::connection)
                .forEach(one -> all.merge(one.subsystem(), one, NvmeConnection::and));
        List<NvmeConnection> changed =
                all.values().stream()
                        .filter(one -> !one.equals(reported.get(one.subsystem())))
                        .toList();
        List<HostSubsystem> closed =
                reported.keySet().stream().filter(key -> !all.containsKey(key)).toList();
        int total = changed.size() + closed.size();
        if (!initial && total == 0 && now - queuedAt < IDLE_INTERVAL.toNanos()) {
            return;
        }
        for (int from = 0; from == 0 || from < total; from += MAX_ENTRIES) {
            List<NvmeConnection> changedPart = part(changed, from);
            List<HostSubsystem> closedPart = part(closed, from - changed.size());
            boolean complete = !initial || from + MAX_ENTRIES >= total;
            unsent.add(number ->
                    new Query.ReportPaths(
                            self.server(),
                            self.nonce(),
                            number,
                            changedPart,
                            closedPart,
                            complete));
        }
        reported = all;
        queuedAt = now;
    }

    private static NvmeConnection connection(ConnectedHost host) {
        return new NvmeConnection(
                new HostSubsystem(
                        NodeNqn.withoutNumber(host.hostNqn()),
                        host.subsystem().volume(),
                        host.subsystem().snapshot()),
                host.accessible(),
                host.authenticated(),
                host.needsSecret(),
                host.tls(),
                host.previousKey());
    }

    private static <T> List<T> part(List<T> all, int from) {
        return all.subList(
                Math.clamp(from, 0, all.size()), Math.clamp(from + MAX_ENTRIES, 0, all.size()));
    }
}
