package io.ashlar.dataplane.nbd;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.front.ClientResources;
import io.ashlar.dataplane.front.ConnectionMetrics;
import io.ashlar.dataplane.front.HandshakeGate;
import io.ashlar.dataplane.front.Listeners;
import io.ashlar.dataplane.front.VolumeLoads;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.volume.VolumeActivity;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves volumes to NBD clients on TCP addresses and unix sockets. {@link #start} and {@link
 * #close} must be called once each, by one thread that is not an event loop. All other work runs on
 * the event loops that are passed to the constructor.
 */
public final class NbdServer implements AutoCloseable {

    private final ServerContext service;
    private final Listeners sockets;

    /**
     * Creates a server that does not listen yet.
     *
     * @param loops the event loops on which the volumes run
     * @param tls the context for listeners that offer TLS; it decides whether client certificates
     *     are requested
     */
    public NbdServer(
            EventLoopGroup loops,
            VolumeDirectory directory,
            AccessRules rules,
            Optional<SslContext> tls,
            NbdLimits limits,
            Metrics metrics) {
        this(
                loops,
                directory,
                rules,
                tls,
                limits,
                metrics,
                new ClientResources(
                        limits.inFlight(), VolumeLoads.standard(new VolumeActivity()), metrics));
    }

    /**
     * Creates a server that does not listen yet, and shares its resources with other front ends.
     */
    public NbdServer(
            EventLoopGroup loops,
            VolumeDirectory directory,
            AccessRules rules,
            Optional<SslContext> tls,
            NbdLimits limits,
            Metrics metrics,
            ClientResources resources) {
        ConnectionMetrics connections = ConnectionMetrics.of(metrics.registry(), "nbd");
        this.service =
                new ServerContext(
                        directory,
                        rules,
                        tls,
                        limits,
                        new NbdMetrics(metrics),
                        connections,
                        new HandshakeGate(limits.handshakes(), connections),
                        resources,
                        new ConcurrentHashMap<>(),
                        new ConcurrentHashMap<>());
        this.sockets = new Listeners(loops, limits.connections(), connections);
        rules.onChange(() -> sockets.broadcast(DisconnectRequest.FORBIDDEN));
    }

    /**
     * Listens on all addresses, or on none.
     *
     * @throws StorageException naming the address that cannot be bound
     */
    public void start(List<NbdListener> listeners) {
        for (NbdListener listener : listeners) {
            if (listener.tls() != TlsMode.OFF && service.tls().isEmpty()) {
                throw StorageException.invalid(
                        "TLS is enabled on " + listener.address() + " but no certificate is given");
            }
        }
        for (NbdListener listener : listeners) {
            sockets.listen(listener.address(), channel -> accept(channel, listener));
        }
    }

    /** Returns the bound addresses, in the order given to {@link #start}. */
    public List<SocketAddress> addresses() {
        return sockets.addresses();
    }

    private void accept(Channel channel, NbdListener listener) {
        SocketAddress peer =
                Optional.ofNullable(channel.remoteAddress()).orElse(listener.address());
        channel.pipeline()
                .addLast("handshake", new HandshakeHandler(channel, peer, listener.tls(), service));
    }

    /**
     * Closes the connections to a volume once their requests in flight are answered, so that
     * clients reconnect and learn its current size.
     */
    public void reconnect(VolumeId volume) {
        sockets.broadcast(
                new DisconnectRequest("the client must reconnect", one -> one.serves(volume)));
    }

    /** Stops accepting, waits up to 5 s for requests in flight, and closes all connections. */
    @Override
    public void close() {
        sockets.close();
    }

    /** A connection to a volume. */
    public record Attachment(VolumeId volume, SocketAddress address, boolean readOnly) {}

    /** Returns the connections to volumes, without those to snapshots. Thread-safe. */
    public List<Attachment> attachments() {
        return List.copyOf(service.attachments().values());
    }

    /** Returns the cumulative client I/O through all front ends of this server, by volume name. */
    public Map<String, ClientTotals> totals() {
        Map<String, ClientTotals> totals = new HashMap<>();
        service.resources()
                .readings()
                .forEach((volume, one) -> totals.put(volume, ClientTotals.of(one)));
        return totals;
    }
}
