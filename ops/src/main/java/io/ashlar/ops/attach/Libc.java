package io.ashlar.ops.attach;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.ashlar.common.file.NativeFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.ToLongFunction;

/**
 * Wraps the C library calls for netlink, and for sockets whose descriptors are passed to the
 * kernel. Linux only. A failed call returns the negated errno, as in the kernel. Calls are retried
 * on EINTR.
 */
final class Libc {

    private static final int EINTR = 4;
    private static final short POLLIN = 1;
    private static final int SHUT_RDWR = 2;

    private static final long LONGEST_ERROR_TEXT = 256;

    private static final NativeFunction SOCKET = NativeFunction.named("socket");
    private static final NativeFunction SOCKETPAIR = NativeFunction.named("socketpair");
    private static final NativeFunction MLOCKALL = NativeFunction.named("mlockall");
    private static final NativeFunction PRCTL = NativeFunction.named("prctl");
    private static final NativeFunction CONNECT = NativeFunction.named("connect");
    private static final NativeFunction BIND = NativeFunction.named("bind");
    private static final NativeFunction LISTEN = NativeFunction.named("listen");
    private static final NativeFunction ACCEPT4 = NativeFunction.named("accept4");
    private static final NativeFunction SETSOCKOPT = NativeFunction.named("setsockopt");
    private static final NativeFunction GETSOCKOPT = NativeFunction.named("getsockopt");
    private static final NativeFunction SEND = NativeFunction.named("send");
    private static final NativeFunction RECV = NativeFunction.named("recv");
    private static final NativeFunction POLL = NativeFunction.named("poll");
    private static final NativeFunction OPEN = NativeFunction.named("open");
    private static final NativeFunction IOCTL = NativeFunction.named("ioctl");
    private static final NativeFunction SHUTDOWN = NativeFunction.named("shutdown");
    private static final NativeFunction CLOSE = NativeFunction.named("close");
    private static final NativeFunction STRERROR = NativeFunction.named("strerror");

    private Libc() {}

    static int socket(int domain, int type, int protocol) {
        return make(_ -> SOCKET.call(domain, type, protocol, 0));
    }

    /** Stores the two descriptors in {@code ends}. */
    static int socketPair(int domain, int type, int[] ends) {
        return make(arena -> {
            MemorySegment pair = arena.allocate(JAVA_INT, 2);
            long result = SOCKETPAIR.call(domain, type, 0, pair.address());
            MemorySegment.copy(pair, JAVA_INT, 0, ends, 0, 2);
            return result;
        });
    }

    static int lockMemory(int flags) {
        return make(_ -> MLOCKALL.call(flags, 0));
    }

    static int prctl(int option, long value) {
        return make(_ -> PRCTL.call(option, value));
    }

    static int connect(int socket, byte[] address) {
        return make(arena -> CONNECT.call(socket, copy(arena, address), address.length, 0));
    }

    static int bind(int socket, byte[] address) {
        return make(arena -> BIND.call(socket, copy(arena, address), address.length, 0));
    }

    static int listen(int socket, int backlog) {
        return make(_ -> LISTEN.call(socket, backlog));
    }

    static int accept(int socket, int flags) {
        return make(_ -> ACCEPT4.call(socket, 0, 0, flags));
    }

    static int setOption(int socket, int level, int name, byte[] value) {
        return make(
                arena -> SETSOCKOPT.call(socket, level, name, copy(arena, value), value.length, 0));
    }

    /** Fills {@code value}, whose length must be that of the option. */
    static int option(int socket, int level, int name, byte[] value) {
        return make(arena -> {
            MemorySegment buffer = arena.allocate(value.length);
            long length = arena.allocateFrom(JAVA_INT, value.length).address();
            long result = GETSOCKOPT.call(socket, level, name, buffer.address(), length, 0);
            MemorySegment.copy(buffer, JAVA_BYTE, 0, value, 0, value.length);
            return result;
        });
    }

    /** Returns the number of bytes sent. */
    static int send(int socket, ByteBuffer bytes, int flags) {
        return make(arena -> {
            MemorySegment source = MemorySegment.ofBuffer(bytes);
            MemorySegment data =
                    source.isNative()
                            ? source
                            : arena.allocateFrom(
                                    JAVA_BYTE, source, JAVA_BYTE, 0, source.byteSize());
            return SEND.call(socket, data.address(), data.byteSize(), flags);
        });
    }

    /** Receives at most the remaining bytes of {@code into}, and returns their number. */
    static int receive(int socket, ByteBuffer into, int flags) {
        return make(arena -> {
            MemorySegment buffer =
                    into.isDirect()
                            ? MemorySegment.ofBuffer(into)
                            : arena.allocate(into.remaining());
            long length = RECV.call(socket, buffer.address(), buffer.byteSize(), flags);
            if (length > 0 && into.isDirect()) {
                into.position(into.position() + (int) length);
            } else if (length > 0) {
                into.put(buffer.asSlice(0, length).asByteBuffer());
            }
            return length;
        });
    }

    /** Waits until the descriptor is readable; returns 0 on timeout. */
    static int pollReadable(int descriptor, int millis) {
        return poll(descriptor, POLLIN, millis);
    }

    /** Waits until both directions are shut down; returns 0 on timeout. */
    static int pollHangup(int descriptor, int millis) {
        return poll(descriptor, (short) 0, millis);
    }

    private static int poll(int descriptor, short events, int millis) {
        return make(arena -> {
            MemorySegment one = arena.allocate(8, 4);
            one.set(JAVA_INT, 0, descriptor);
            one.set(JAVA_SHORT, 4, events);
            return POLL.call(one.address(), 1, millis, 0);
        });
    }

    static int open(String path, int flags) {
        return make(arena -> OPEN.call(arena.allocateFrom(path).address(), flags));
    }

    static int ioctl(int descriptor, long request, byte[] argument) {
        return make(arena -> IOCTL.call(descriptor, request, copy(arena, argument), 0));
    }

    static void shutdown(int socket) {
        make(_ -> SHUTDOWN.call(socket, SHUT_RDWR));
    }

    static void close(int descriptor) {
        make(_ -> CLOSE.call(descriptor, 0));
    }

    /** The strerror text for a negative result. */
    @SuppressWarnings("restricted") // the C library owns the text, which is NUL-terminated
    static String error(int result) {
        return MemorySegment.ofAddress(STRERROR.call(-result, 0))
                .reinterpret(LONGEST_ERROR_TEXT)
                .getString(0);
    }

    /** Makes a call whose result fits an {@code int}. Its memory lives in the arena. */
    private static int make(ToLongFunction<Arena> call) {
        try (Arena arena = Arena.ofConfined()) {
            while (true) {
                int result = (int) call.applyAsLong(arena);
                int error = result < 0 ? NativeFunction.errno() : 0;
                if (error != EINTR) {
                    return result < 0 ? -error : result;
                }
            }
        }
    }

    /** Returns the address of a native copy. */
    private static long copy(Arena arena, byte[] bytes) {
        return arena.allocateFrom(JAVA_BYTE, bytes).address();
    }
}
