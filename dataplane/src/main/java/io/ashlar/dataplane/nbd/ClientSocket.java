package io.ashlar.dataplane.nbd;

import io.ashlar.common.time.Durations;
import io.ashlar.dataplane.loop.Hangup;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.SocketChannelConfig;
import java.time.Duration;

/**
 * What this machine's kernel knows of a client's whereabouts. On the connection's loop.
 *
 * <p>A client that hears nothing gives up after a while, and sends its writes again to another
 * server. What it had sent here must not be executed after that (nbd.md, "Clients that went
 * elsewhere").
 */
final class ClientSocket {

    /** Out of touch in so many looks on end: one may fall between a probe and its answer. */
    private static final int CHECKS = 2;

    /**
     * The kernel has asked so often without an answer. One of two questions half a second apart is
     * left without one by a well kernel, too, when its window is closed (tcp_invalid_ratelimit).
     */
    private static final int UNANSWERED_PROBES = 2;

    /** With less unread, the client's kernel is free to send what it has. */
    private static final int CONGESTED_BYTES = 16 << 10;

    private final Channel channel;
    private final long silenceMillis;
    private final EpollTcpInfo tcp = new EpollTcpInfo();
    private int silentChecks;

    /**
     * Of a connected channel.
     *
     * @param silence for which the client's machine may acknowledge nothing
     */
    ClientSocket(Channel channel, Duration silence) {
        this.channel = channel;
        this.silenceMillis = silence.toMillis();
    }

    /** How often to look. */
    static Duration interval(Duration silence) {
        return Durations.times(silence, 1, 2L * (CHECKS + 1));
    }

    /** Whether the client has closed the connection, behind whatever it had sent before. */
    boolean closedByClient() {
        return Hangup.of(channel);
    }

    /**
     * Whether a close may wait in the client's kernel, behind data that is not read here.
     *
     * @param taken bytes that have left the socket and wait: the client may not know of that room
     *     yet
     */
    boolean mayHideClose(long taken) {
        return channel instanceof EpollSocketChannel socket
                && socket.isActive()
                && taken + Hangup.unread(socket) >= CONGESTED_BYTES;
    }

    /** Whether the client's kernel has yet to answer something that was sent. */
    boolean unacknowledged() {
        return channel instanceof EpollSocketChannel socket
                && socket.isActive()
                && socket.tcpInfo(tcp).unacked() > 0;
    }

    /** Whether nothing can be sent to the client any more. */
    boolean broken() {
        return Hangup.both(channel);
    }

    /**
     * Looks whether the client's machine has been asked, and has not answered for too long. A
     * client that is merely busy, or reads no replies, is not out of touch: its kernel answers.
     */
    boolean unresponsive() {
        if (!(channel instanceof EpollSocketChannel socket) || !socket.isActive()) {
            return false;
        }
        socket.tcpInfo(tcp);
        boolean asked = Math.max(tcp.retransmits(), tcp.probes()) >= UNANSWERED_PROBES;
        silentChecks = asked && tcp.lastAckRecv() > silenceMillis ? silentChecks + 1 : 0;
        return silentChecks >= CHECKS;
    }

    /** What it may still send over this connection is to be refused by the kernel. */
    void reset() {
        if (channel.config() instanceof SocketChannelConfig) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        var _ = channel.close();
    }
}
