package io.ashlar.metadata.raft.transport;

import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the storage servers that have an open heartbeat stream to this peer. An open stream shows
 * that the server's process has not exited, because its kernel would otherwise have closed the
 * connection. The leader therefore need not probe such a server. Thread-safe.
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
