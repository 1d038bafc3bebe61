package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;

/** A buffered connection over a JDK socket. */
final class SocketWire implements Transport {

    private static final int BUFFER_BYTES = 64 << 10;

    private final Socket socket;
    private final BufferedInputStream in;
    private final BufferedOutputStream out;

    private SocketWire(Socket socket) throws IOException {
        this.socket = socket;
        in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    static SocketWire connect(HostPort server, Duration limit) {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(server.resolve(), (int) limit.toMillis());
            return new SocketWire(socket);
        } catch (IOException e) {
            closeQuietly(socket);
            throw broken(e);
        }
    }

    /** Sets the timeout of each read; zero means no timeout. */
    void setTimeout(Duration limit) {
        try {
            socket.setSoTimeout((int) limit.toMillis());
        } catch (IOException e) {
            throw broken(e);
        }
    }

    @Override
    public void sendAll(ByteBuffer... buffers) {
        try {
            for (ByteBuffer buffer : buffers) {
                out.write(
                        buffer.array(),
                        buffer.arrayOffset() + buffer.position(),
                        buffer.remaining());
                buffer.position(buffer.limit());
            }
            out.flush();
        } catch (IOException e) {
            throw broken(e);
        }
    }

    @Override
    public void receiveSome(ByteBuffer into) {
        try {
            int count =
                    in.read(into.array(), into.arrayOffset() + into.position(), into.remaining());
            if (count < 0) {
                throw new EOFException();
            }
            into.position(into.position() + count);
        } catch (IOException e) {
            throw broken(e);
        }
    }

    static StorageException broken(IOException e) {
        String why = e.getMessage();
        return new StorageException(
                ErrorCode.UNAVAILABLE, why == null ? "the server closed the connection" : why, e);
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw broken(e);
        }
    }

    /** Resets the connection, even while a thread is sending. Unsent data is discarded. */
    void reset() {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        closeQuietly(socket);
    }
}
