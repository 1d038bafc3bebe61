package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.SourceOffer;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A runner's connection to the coordinator of a volume whose source it serves. The runner opens it,
 * so it needs no port of its own. One thread receives; any may reply.
 */
public final class CoordinatorLink implements AutoCloseable {

    /** The coordinator sends a ping every 2 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A request, with the id that its reply needs. */
    public record Received(long id, SourceRequest request) {}

    private final NbdConnector.Connection<SocketWire> connection;
    private final ReentrantLock sending = new ReentrantLock();

    private CoordinatorLink(NbdConnector.Connection<SocketWire> connection) {
        this.connection = connection;
    }

    /**
     * Connects to the NBD address of the lease holder.
     *
     * @throws StorageException with the cause
     */
    public static CoordinatorLink open(NbdConnector connector, HostPort server, SourceOffer offer) {
        NbdConnector.Connection<SocketWire> connection = connector.connect(server);
        try {
            connection.socket().setTimeout(TIMEOUT);
            new NbdHandshake(connection.wire()).serveSource(offer);
            return new CoordinatorLink(connection);
        } catch (StorageException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Waits for the next request or ping.
     *
     * @throws StorageException if the connection has failed or is closed
     */
    public Received receive() {
        byte[] bytes = connection.wire().receive(SourceRequest.BYTES);
        return new Received(SourceRequest.idOf(bytes), SourceRequest.decode(bytes));
    }

    /** Sends a reply. If that fails, {@link #receive} fails too. */
    public void reply(long id, SourceReply reply) {
        ByteBuffer bytes = reply.encode(id);
        sending.lock();
        try {
            connection.wire().sendAll(bytes);
        } catch (StorageException e) {
            abort();
        } finally {
            sending.unlock();
        }
    }

    /** Makes the calls of other threads fail. */
    public void abort() {
        connection.socket().reset();
    }

    @Override
    public void close() {
        abort();
        sending.lock();
        try {
            connection.close();
        } finally {
            sending.unlock();
        }
    }
}
