package io.ashlar.dataplane.loop;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.ashlar.common.file.NativeFunction;
import io.netty.channel.Channel;
import io.netty.channel.unix.UnixChannel;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Uses poll(2) to detect that the remote end has closed a socket, even if unread data precedes the
 * close. An event loop alone would notice too late, because it sees the close only after it has
 * read all that data. If a TCP reset follows the close, the loop sees the reset only when it next
 * writes to the socket. Linux only.
 */
public final class Hangup {

    /** The size of {@code struct pollfd}: {@code fd}, {@code events} and {@code revents}. */
    private static final long POLLFD_BYTES = 8;

    private static final long EVENTS_AT = 4;
    private static final long REVENTS_AT = 6;

    private static final short CLOSED_BY_PEER = 0x2000;
    private static final short BROKEN = 0x8 | 0x10;

    private static final long FIONREAD = 0x541B;

    private static final NativeFunction POLL = NativeFunction.named("poll");
    private static final NativeFunction IOCTL = NativeFunction.named("ioctl");

    private Hangup() {}

    /** Returns whether the remote end has closed or reset the socket. Always false with NIO. */
    public static boolean of(Channel channel) {
        return hasEvents(channel, (short) (CLOSED_BY_PEER | BROKEN));
    }

    /** Returns whether the connection is closed in both directions, or has an error. */
    public static boolean both(Channel channel) {
        return hasEvents(channel, BROKEN);
    }

    /**
     * Returns the number of unread bytes in the socket's receive buffer. While that buffer is full,
     * a close by the remote end cannot arrive.
     */
    public static int unread(UnixChannel channel) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(JAVA_INT);
            int failed = (int) IOCTL.call(channel.fd().intValue(), FIONREAD, bytes.address(), 0);
            return failed == 0 ? bytes.get(JAVA_INT, 0) : 0;
        }
    }

    private static boolean hasEvents(Channel channel, short events) {
        return channel instanceof UnixChannel unix
                && unix.isOpen()
                && (poll(unix.fd().intValue()) & events) != 0;
    }

    private static int poll(int descriptor) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment socket = arena.allocate(POLLFD_BYTES, Integer.BYTES);
            socket.set(JAVA_INT, 0, descriptor);
            socket.set(JAVA_SHORT, EVENTS_AT, CLOSED_BY_PEER);
            int ready = (int) POLL.call(socket.address(), 1, 0, 0);
            return ready > 0 ? socket.get(JAVA_SHORT, REVENTS_AT) : 0;
        }
    }
}
