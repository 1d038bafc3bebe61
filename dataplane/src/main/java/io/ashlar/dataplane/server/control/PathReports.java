package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.dataplane.nvme.ConnectedHost;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.NvmeConnection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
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
    private final MetadataClient client;
    private final Supplier<List<ConnectedHost>> controllers;
    private final Deque<Query.ReportPaths> unsent = new ArrayDeque<>();

    /** What the leader has once {@link #unsent} is empty. */
    private Map<HostSubsystem, NvmeConnection> reported = Map.of();

    private long number;
    private long queuedAt;

    /** Whether a leader of an earlier version has refused the last report. */
    private boolean oldLeader;

    public PathReports(
            Holder self, MetadataClient client, Supplier<List<ConnectedHost>> controllers) {
        this.self = self;
        this.client = client;
        this.controllers = controllers;
    }

    /**
     * Reports the changes.
     *
     * @param now a monotonic time in nanoseconds
     */
    public void poll(long now) {
        if (oldLeader && !isIdleOver(now)) {
            return;
        }
        // After a failure, the same reports are sent again, because the leader may have the first.
        if (unsent.isEmpty()) {
            queueChanges(now);
        }
        if (!send() && !oldLeader) {
            queueChanges(now);
            boolean _ = send();
        }
    }

    private boolean isIdleOver(long now) {
        return now - queuedAt >= IDLE_INTERVAL.toNanos();
    }

    private void queueChanges(long now) {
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
        if (number > 0 && total == 0 && !isIdleOver(now)) {
            return;
        }
        boolean initial = number == 0;
        for (int from = 0; from == 0 || from < total; from += MAX_ENTRIES) {
            unsent.add(
                    new Query.ReportPaths(
                            self.server(),
                            self.nonce(),
                            number++,
                            part(changed, from),
                            part(closed, from - changed.size()),
                            !initial || from + MAX_ENTRIES >= total));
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
                host.needsSecret());
    }

    private static <T> List<T> part(List<T> all, int from) {
        return all.subList(
                Math.clamp(from, 0, all.size()), Math.clamp(from + MAX_ENTRIES, 0, all.size()));
    }

    /** Sends the queued reports. Returns false if the leader needs all connections again. */
    private boolean send() {
        oldLeader = false;
        for (; !unsent.isEmpty(); unsent.remove()) {
            if (client.ask(unsent.element())
                    instanceof Answer.Rejected(ErrorCode code, String message)) {
                if (code != ErrorCode.CONFLICT && code != ErrorCode.WRONG_VERSION) {
                    throw new StorageException(code, message);
                }
                unsent.clear();
                reported = Map.of();
                number = 0;
                oldLeader = code == ErrorCode.WRONG_VERSION;
                return false;
            }
        }
        return true;
    }
}
