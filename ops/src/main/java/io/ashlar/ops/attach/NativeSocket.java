package io.ashlar.ops.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A socket whose file descriptor can be handed to the kernel. A TCP connection has TCP_NODELAY, and
 * its keepalives detect a dead remote machine within ten seconds. Failures are {@code UNAVAILABLE}.
 * One thread may send while another receives.
 */
final class NativeSocket implements Transport {

    static final int AF_UNIX = 1;
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    static final int SOCK_CLOEXEC = 0x80000;
    static final int SOCK_STREAM_CLOEXEC = 1 | SOCK_CLOEXEC;
    private static final int MSG_NOSIGNAL = 0x4000;

    static final int SOL_SOCKET = 1;
    private static final int SO_KEEPALIVE = 9;
    private static final int SO_LINGER = 13;
    private static final int SO_RCVTIMEO = 20;
    private static final int SO_SNDTIMEO = 21;
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_NODELAY = 1;
    private static final int TCP_KEEPIDLE = 4;
    private static final int TCP_KEEPINTVL = 5;
    private static final int TCP_KEEPCNT = 6;

    private static final int MAX_PATH_BYTES = 107;
    private static final int TIMEVAL_BYTES = 16;
    private static final int SOCKADDR_IN6_BYTES = 28;

    private static final int EAGAIN = -11;
    private static final int EINPROGRESS = -115;

    private final int descriptor;
    private Duration timeout = Duration.ZERO;
    private final List<ByteBuf> buffers = new ArrayList<>();

    NativeSocket(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Connects, or fails within the timeout. */
    static NativeSocket connect(InetSocketAddress address, Duration limit) {
        if (address.isUnresolved()) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "cannot resolve the host name");
        }
        boolean ipv4 = address.getAddress() instanceof Inet4Address;
        int descriptor = Libc.socket(ipv4 ? AF_INET : AF_INET6, SOCK_STREAM_CLOEXEC, 0);
        NativeSocket socket = new NativeSocket(descriptor);
        try {
            socket.check(descriptor);
            socket.set(IPPROTO_TCP, TCP_NODELAY, 1);
            socket.set(SOL_SOCKET, SO_KEEPALIVE, 1);
            socket.set(IPPROTO_TCP, TCP_KEEPIDLE, 5);
            socket.set(IPPROTO_TCP, TCP_KEEPINTVL, 1);
            socket.set(IPPROTO_TCP, TCP_KEEPCNT, 5);
            socket.setTimeout(limit);
            socket.check(Libc.connect(descriptor, encoded(address, ipv4)));
            return socket;
        } catch (StorageException e) {
            socket.close();
            throw e;
        }
    }

    /** Connects to a Unix socket, without timeouts. */
    static NativeSocket connect(Path path) {
        byte[] address = encoded(path);
        NativeSocket socket = new NativeSocket(Libc.socket(AF_UNIX, SOCK_STREAM_CLOEXEC, 0));
        int result =
                socket.descriptor < 0
                        ? socket.descriptor
                        : Libc.connect(socket.descriptor, address);
        if (result < 0) {
            socket.close();
            throw new StorageException(ErrorCode.UNAVAILABLE, path + ": " + Libc.error(result));
        }
        return socket;
    }

    /** Encodes a struct sockaddr_un. */
    static byte[] encoded(Path socket) {
        byte[] path = socket.toString().getBytes(StandardCharsets.UTF_8);
        if (path.length > MAX_PATH_BYTES) {
            throw StorageException.invalid(
                    "a socket's path has at most %d bytes: %s".formatted(MAX_PATH_BYTES, socket));
        }
        return ByteBuffer.allocate(Short.BYTES + path.length + 1)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put(path)
                .array();
    }

    /** Returns two Unix sockets that are connected to each other. */
    static List<NativeSocket> pair() {
        int[] ends = new int[2];
        int result = Libc.socketPair(AF_UNIX, SOCK_STREAM_CLOEXEC, ends);
        if (result < 0) {
            throw new StorageException(ErrorCode.UNAVAILABLE, Libc.error(result));
        }
        return List.of(new NativeSocket(ends[0]), new NativeSocket(ends[1]));
    }

    /** Encodes a struct sockaddr_in or sockaddr_in6. */
    private static byte[] encoded(InetSocketAddress address, boolean ipv4) {
        ByteBuffer out = ByteBuffer.allocate(ipv4 ? TIMEVAL_BYTES : SOCKADDR_IN6_BYTES);
        out.order(ByteOrder.nativeOrder()).putShort((short) (ipv4 ? AF_INET : AF_INET6));
        out.order(ByteOrder.BIG_ENDIAN).putShort((short) address.getPort());
        if (!ipv4) {
            out.putInt(0); // sin6_flowinfo
        }
        return out.put(address.getAddress().getAddress()).array();
    }

    /** Sets the timeout of each send and receive; zero means no timeout. */
    void setTimeout(Duration limit) {
        timeout = limit;
        byte[] time =
                ByteBuffer.allocate(TIMEVAL_BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putLong(limit.toSeconds())
                        .putLong(limit.toNanosPart() / 1000)
                        .array();
        check(Libc.setOption(descriptor, SOL_SOCKET, SO_SNDTIMEO, time));
        check(Libc.setOption(descriptor, SOL_SOCKET, SO_RCVTIMEO, time));
    }

    /**
     * Whether the socket has a send timeout. The NBD driver sets one on a socket that it takes,
     * which is the only way to find out whether it took it.
     */
    boolean hasSendTimeout() {
        byte[] time = new byte[TIMEVAL_BYTES];
        check(Libc.option(descriptor, SOL_SOCKET, SO_SNDTIMEO, time));
        ByteBuffer read = ByteBuffer.wrap(time).order(ByteOrder.nativeOrder());
        return read.getLong(0) != 0 || read.getLong(8) != 0;
    }

    int descriptor() {
        return descriptor;
    }

    @Override
    public ByteBuffer allocate(int bytes) {
        buffers.add(Unpooled.directBuffer(bytes, bytes));
        return buffers.getLast().nioBuffer(0, bytes);
    }

    @Override
    public void sendAll(ByteBuffer... buffers) {
        for (ByteBuffer buffer : buffers) {
            while (buffer.hasRemaining()) {
                buffer.position(
                        buffer.position() + check(Libc.send(descriptor, buffer, MSG_NOSIGNAL)));
            }
        }
    }

    @Override
    public void receiveSome(ByteBuffer into) {
        if (check(Libc.receive(descriptor, into, 0)) == 0) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "the server closed the connection");
        }
    }

    /** Waits until bytes have arrived or the connection has ended. Returns false on timeout. */
    boolean awaitReadable(Duration limit) {
        return check(Libc.pollReadable(descriptor, (int) limit.toMillis())) > 0;
    }

    /** Whether either end of a pair was shut down or closed. Unread bytes may remain. */
    boolean isHungUp() {
        return awaitHangup(Duration.ZERO);
    }

    /** Waits for {@link #isHungUp}. Returns false on timeout. */
    boolean awaitHangup(Duration limit) {
        return check(Libc.pollHangup(descriptor, (int) limit.toMillis())) > 0;
    }

    /** Makes a close, or the end of the process, discard unsent data and reset the connection. */
    void resetOnClose() {
        byte[] linger = ByteBuffer.allocate(8).order(ByteOrder.nativeOrder()).putInt(1).array();
        check(Libc.setOption(descriptor, SOL_SOCKET, SO_LINGER, linger));
    }

    /** Ends the connection, which wakes a thread that is blocked on it. */
    void shutdown() {
        Libc.shutdown(descriptor);
    }

    private void set(int level, int name, int value) {
        byte[] number = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(value).array();
        check(Libc.setOption(descriptor, level, name, number));
    }

    private int check(int result) {
        if (result == EAGAIN || result == EINPROGRESS) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, "no answer within " + timeout.toSeconds() + " s");
        }
        if (result < 0) {
            throw new StorageException(ErrorCode.UNAVAILABLE, Libc.error(result));
        }
        return result;
    }

    /** Closes this process's descriptor. A connection that the driver has taken stays open. */
    @Override
    public void close() {
        if (descriptor >= 0) {
            Libc.close(descriptor);
        }
        buffers.forEach(ByteBuf::release);
        buffers.clear();
    }
}
