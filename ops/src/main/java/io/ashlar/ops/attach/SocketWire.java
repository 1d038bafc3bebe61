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

/** A connection as streams, which may go on in TLS. One thread may send while another receives. */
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

    /** Goes on in TLS; the server has to be of the cluster. */
    void encrypt(TlsFiles files) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            // Where clients have an authority of their own, the cluster's certificate is none.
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

    /** How long each receiving may take from now on; zero for ever. */
    void patience(Duration limit) {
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

    /** Sends a part of an array, and some more behind it. */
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

    /** Waits for exactly so many bytes and puts them into an array. */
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

    /** Ends it at once, also while a thread sends: what has not left yet never arrives. */
    void reset() {
        try (plain) {
            plain.setSoLinger(true, 0);
        } catch (IOException e) {
            // it is closed already
        }
    }

    @Override
    public void close() {
        closeQuietly(socket);
    }
}
