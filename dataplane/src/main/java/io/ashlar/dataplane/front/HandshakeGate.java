package io.ashlar.dataplane.front;

import io.netty.channel.Channel;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the number of connections that are in the handshake and waiting for their client to send
 * something. When the limit is reached, the oldest such connection is closed, so that idle
 * connections cannot lock out a real client. Thread-safe.
 */
public final class HandshakeGate {

    private final int capacity;
    private final ConnectionMetrics metrics;
    private final Set<Channel> inside = new LinkedHashSet<>();

    public HandshakeGate(int capacity, ConnectionMetrics metrics) {
        this.capacity = capacity;
        this.metrics = metrics;
    }

    /** Adds a connection that waits for its client. */
    public synchronized void enter(Channel channel) {
        if (inside.size() == capacity) {
            Iterator<Channel> oldest = inside.iterator();
            var _ = oldest.next().close();
            oldest.remove();
            metrics.handshakes().dec();
            metrics.dropped().mark();
        }
        inside.add(channel);
        metrics.handshakes().inc();
    }

    /** Removes a connection whose client has sent a query or disconnected. */
    public synchronized void leave(Channel channel) {
        if (inside.remove(channel)) {
            metrics.handshakes().dec();
        }
    }
}
