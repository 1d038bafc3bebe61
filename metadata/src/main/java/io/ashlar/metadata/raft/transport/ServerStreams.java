package io.ashlar.metadata.raft.transport;

import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the storage servers whose heartbeat stream to this peer is open. The kernel closes the
 * stream when the server's process exits, so the leader need not probe such a server. Thread-safe.
 */
public final class ServerStreams {

    private final Map<Holder, Object> open = new ConcurrentHashMap<>();

    /** Records a stream, which replaces any earlier one of the same process. */
    void opened(Holder process, Object stream) {
        open.put(process, stream);
    }

    void closed(Holder process, Object stream) {
        open.remove(process, stream);
    }

    public boolean has(ServerRow server) {
        return open.containsKey(new Holder(server.id(), server.nonce()));
    }
}
