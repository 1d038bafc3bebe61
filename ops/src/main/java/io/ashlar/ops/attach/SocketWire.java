package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * A buffered connection over a JDK socket, which can be upgraded to TLS. One thread may send while
 * another receives.
 */
final class SocketWire implements Wire, AutoCloseable {

    private static final int BUFFER_BYTES = 64 << 10;

    private final Socket plain;
    private Socket socket;
    private DataInputStream in;
    private DataOutputStream out;

    private SocketWire(Socket socket) throws IOException {
        this.plain = socket;
        this.socket = socket;
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out =
                new DataOutputStream(
                        new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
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

    /**
     * Upgrades the connection to TLS. The server needs a certificate from the cluster's authority.
     */
    void encrypt(TlsFiles files) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            // With a separate client authority, the cluster's certificate is not valid for clients.
            KeyManager[] keys =
                    files.clientTrustManager().isPresent()
                            ? new KeyManager[0]
                            : new KeyManager[] {files.keyManager()};
            context.init(keys, new TrustManager[] {files.trustManager()}, null);
            SSLSocket encrypted =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket(
                                            socket,
                                            socket.getInetAddress().getHostAddress(),
                                            socket.getPort(),
                                            true);
            encrypted.startHandshake();
            SocketWire next = new SocketWire(encrypted);
            socket = encrypted;
            in = next.in;
            out = next.out;
        } catch (IOException e) {
            throw broken(e);
        } catch (GeneralSecurityException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "cannot set up TLS: " + e.getMessage(), e);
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
    public void send(byte[] bytes) {
        send(bytes, 0, bytes.length, Optional.empty());
    }

    /** Sends {@code before}, if present, followed by a part of an array. */
    void send(byte[] bytes, int from, int count, Optional<byte[]> before) {
        try {
            if (before.isPresent()) {
                out.write(before.get());
            }
            out.write(bytes, from, count);
            out.flush();
        } catch (IOException e) {
            throw broken(e);
        }
    }

    @Override
    public byte[] receive(int count) {
        byte[] bytes = new byte[count];
        receive(bytes, 0, count);
        return bytes;
    }

    /** Reads exactly {@code count} bytes into an array. */
    void receive(byte[] to, int at, int count) {
        try {
            in.readFully(to, at, count);
        } catch (IOException e) {
            throw broken(e);
        }
    }

    private static StorageException broken(IOException e) {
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
        try (plain) {
            plain.setSoLinger(true, 0);
        } catch (IOException e) {
            // Already closed.
        }
    }

    @Override
    public void close() {
        closeQuietly(socket);
    }
}
