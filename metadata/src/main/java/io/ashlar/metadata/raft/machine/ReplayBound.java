package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the events that a peer replays at its start. Ratis takes a snapshot after so many entries;
 * this asks for one when batches have brought as many events besides. For the thread that applies
 * the log.
 */
final class ReplayBound {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayBound.class);
    private static final long TIMEOUT_MILLIS = 60_000;

    private Optional<RaftServer> server = Optional.empty();
    private long threshold = Long.MAX_VALUE;
    private long uncounted;

    /** Before the first entry is applied. */
    void start(RaftServer running) {
        server = Optional.of(running);
        threshold = RaftServerConfigKeys.Snapshot.autoTriggerThreshold(running.getProperties());
    }

    /** A snapshot holds all that is applied. */
    void restart() {
        uncounted = 0;
    }

    /** An entry with so many events was applied. */
    void applied(int events) {
        uncounted += events - 1;
        if (uncounted >= threshold) {
            restart();
            // Beside the caller: Ratis takes a lock under which it may wait for that one.
            server.ifPresent(running -> Thread.startVirtualThread(() -> requestSnapshot(running)));
        }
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
