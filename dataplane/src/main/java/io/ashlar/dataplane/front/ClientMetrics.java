package io.ashlar.dataplane.front;

import io.ashlar.common.metrics.Latency;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the client requests for one volume on this server, and logs when clients attach and
 * detach. Only the volume's loop updates the counters, so an update needs no atomic
 * read-modify-write. Any thread may read them.
 */
public final class ClientMetrics {

    private static final Logger LOG = LoggerFactory.getLogger(ClientMetrics.class);

    private final String volume;
    private final Latency reads = new Latency();
    private final Latency writes = new Latency();
    private final Latency flushes = new Latency();
    private final Latency zeroes = new Latency();
    private final AtomicLong readBytes = new AtomicLong();
    private final AtomicLong writeBytes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicInteger connections = new AtomicInteger();
    private final Map<String, Integer> hosts = new HashMap<>();

    /** Creates the metrics of a volume without clients. */
    public ClientMetrics(String volume) {
        this.volume = volume;
    }

    /** Counts a connection, and logs the first one from each host. */
    void attached(SocketAddress client) {
        connections.incrementAndGet();
        if (hosts.merge(host(client), 1, Integer::sum) == 1) {
            LOG.info("volume {}: attached by {}", volume, host(client));
        }
    }

    void detached(SocketAddress client) {
        connections.decrementAndGet();
        String host = host(client);
        int left = hosts.getOrDefault(host, 1) - 1;
        if (left > 0) {
            hosts.put(host, left);
        } else {
            hosts.remove(host);
            LOG.info("volume {}: detached by {}", volume, host);
        }
    }

    private static String host(SocketAddress client) {
        return client instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress()
                : "a client on this machine";
    }

    boolean unused() {
        return connections.get() == 0;
    }

    /** Records a successful request. */
    void done(Operation operation, long bytes, long nanos) {
        switch (operation) {
            case READ -> {
                reads.took(nanos);
                add(readBytes, bytes);
            }
            case WRITE -> {
                writes.took(nanos);
                add(writeBytes, bytes);
            }
            case FLUSH -> flushes.took(nanos);
            case ZERO -> zeroes.took(nanos);
            case OTHER -> {}
        }
    }

    void failed() {
        add(failures, 1);
    }

    private static void add(AtomicLong sum, long more) {
        sum.setOpaque(sum.getPlain() + more);
    }

    /** Returns the current values. Thread-safe. */
    ClientReading reading() {
        return new ClientReading(
                connections.get(),
                readBytes.getOpaque(),
                writeBytes.getOpaque(),
                failures.getOpaque(),
                reads.counted(),
                writes.counted(),
                flushes.counted(),
                zeroes.counted());
    }
}
