package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the number of events that a peer must replay when it starts. Ratis takes a snapshot after
 * a fixed number of log entries, but counts an entry with a batch of events as one. This class
 * counts the additional events in such entries, and requests a snapshot when they reach the same
 * threshold. Used only by the thread that applies the log.
 */
final class ReplayBound {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayBound.class);
    private static final long TIMEOUT_MILLIS = 60_000;

    /** This many servers or volumes in a row of the history cost as much as another event. */
    private static final int ITEMS_PER_EVENT = 10;

    private Optional<RaftServer> server = Optional.empty();
    private long threshold = Long.MAX_VALUE;
    private long uncounted;

    /** Must be called before the first entry is applied. */
    void start(RaftServer running) {
        server = Optional.of(running);
        threshold = RaftServerConfigKeys.Snapshot.autoTriggerThreshold(running.getProperties());
    }

    /** Resets the count after a snapshot. */
    void restart() {
        uncounted = 0;
    }

    /** Counts an applied entry. */
    void applied(List<Stamped> events) {
        uncounted += events.stream().mapToInt(each -> weight(each.event())).sum() - 1;
        if (uncounted >= threshold) {
            snapshotSoon();
        }
    }

    private static int weight(Event event) {
        return event instanceof Event.LoadRecorded(HistoryRow row)
                ? 1 + (row.servers().size() + row.volumes().size()) / ITEMS_PER_EVENT
                : 1;
    }

    /** Requests a snapshot, without waiting for it. */
    void snapshotSoon() {
        restart();
        // Use another thread: the request takes a lock that Ratis may hold while it waits for the
        // current thread.
        server.ifPresent(running -> Thread.startVirtualThread(() -> requestSnapshot(running)));
    }

    private static void requestSnapshot(RaftServer server) {
        try {
            var _ =
                    server.snapshotManagement(
                            SnapshotManagementRequest.newCreate(
                                    ClientId.randomId(),
                                    server.getId(),
                                    Group.ID,
                                    0,
                                    TIMEOUT_MILLIS,
                                    1));
        } catch (IOException e) {
            LOG.debug("the snapshot request failed", e);
        }
    }
}
