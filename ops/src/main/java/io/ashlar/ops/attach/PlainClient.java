package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;

/**
 * A minimal NBD client with one request in flight, used by tests and by {@code ashlar train}, which
 * builds the JVM's start-up cache. Not thread-safe.
 */
public final class PlainClient implements AutoCloseable {

    private static final int REQUEST = 0x25609513;
    private static final int REPLY = 0x67446698;
    private static final int REQUEST_BYTES = 28;
    private static final int REPLY_BYTES = 16;

    private static final short READ = 0;
    private static final short WRITE = 1;
    private static final short FLUSH = 3;

    private final Transport socket;

    PlainClient(ServerLink link) {
        link.connection().socket().setTimeout(ServerLink.TAKEOVER_TIMEOUT);
        this.socket = link.connection().wire();
    }

    /**
     * Connects to a volume.
     *
     * @throws StorageException naming the server and the error
     */
    public static PlainClient attach(HostPort server, String volume) {
        return attach(NbdConnector.PLAIN, server, volume);
    }

    /** Like {@link #attach(HostPort, String)}, with the connector's certificate. */
    public static PlainClient attach(NbdConnector connector, HostPort server, String volume) {
        return new PlainClient(ServerLink.open(connector, server, volume, _ -> {}));
    }

    /** Reads at an offset in bytes. */
    public byte[] read(long offset, int length) {
        execute(READ, offset, length, new byte[0]);
        return socket.receive(length);
    }

    /** Writes at an offset in bytes. */
    public void write(long offset, byte[] data) {
        execute(WRITE, offset, data.length, data);
    }

    /** Makes all completed writes durable. */
    public void flush() {
        execute(FLUSH, 0, 0, new byte[0]);
    }

    private void execute(short type, long offset, int length, byte[] data) {
        socket.send(
                ByteBuffer.allocate(REQUEST_BYTES + data.length)
                        .putInt(REQUEST)
                        .putShort((short) 0)
                        .putShort(type)
                        .putLong(0)
                        .putLong(offset)
                        .putInt(length)
                        .put(data)
                        .array());
        ByteBuffer reply = ByteBuffer.wrap(socket.receive(REPLY_BYTES));
        int magic = reply.getInt();
        int error = reply.getInt();
        if (magic != REPLY || error != 0) {
            throw new StorageException(
                    ErrorCode.IO, "request of type " + type + " was answered with error " + error);
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
