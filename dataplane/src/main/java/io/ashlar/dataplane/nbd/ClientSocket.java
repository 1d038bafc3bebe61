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
 * Queries the kernel for the TCP state of a client's connection, to find out whether the client is
 * still there. Runs on the connection's loop.
 *
 * <p>A client that gets no replies eventually gives up this connection and resends its writes to
 * another server. This server must detect that, because it must not execute the original writes
 * after the client has resent them (nbd.md, "Client failover").
 */
final class ClientSocket {

    /**
     * The number of consecutive checks that must fail before a client counts as unresponsive. A
     * single check may happen to run between a TCP probe and its answer.
     */
    private static final int CHECKS = 2;

    /**
     * The number of keep-alive probes or retransmissions that must be unanswered for a check to
     * fail. One is not enough: a healthy kernel whose receive window is closed may ignore one of
     * two probes that arrive within half a second (tcp_invalid_ratelimit).
     */
    private static final int UNANSWERED_PROBES = 2;

    /**
     * If fewer bytes than this are unread, TCP flow control cannot be holding back the client's
     * FIN.
     */
    private static final int CONGESTED_BYTES = 16 << 10;

    private final Channel channel;
    private final long silenceMillis;
    private final EpollTcpInfo tcp = new EpollTcpInfo();
    private int silentChecks;

    /**
     * Wraps a connected channel.
     *
     * @param silence how long the client's machine may leave data unacknowledged
     */
    ClientSocket(Channel channel, Duration silence) {
        this.channel = channel;
        this.silenceMillis = silence.toMillis();
    }

    /** Returns the interval at which to call {@link #unresponsive}. */
    static Duration interval(Duration silence) {
        return Durations.times(silence, 1, 2L * (CHECKS + 1));
    }

    /**
     * Returns whether the client has closed the connection, even if unread data precedes the close.
     */
    boolean closedByClient() {
        return Hangup.of(channel);
    }

    /**
     * Returns whether the client may have closed the connection, with its FIN still queued in its
     * kernel behind data that this server has not read.
     *
     * @param taken the bytes that were read from the socket but not processed. They count as
     *     unread, because the client may not have learned of the freed receive window yet
     */
    boolean mayHideClose(long taken) {
        return channel instanceof EpollSocketChannel socket
                && socket.isActive()
                && taken + Hangup.unread(socket) >= CONGESTED_BYTES;
    }

    /** Returns whether any sent data is unacknowledged. */
    boolean unacknowledged() {
        return channel instanceof EpollSocketChannel socket
                && socket.isActive()
                && socket.tcpInfo(tcp).unacked() > 0;
    }

    /** Returns whether nothing can be sent to the client any more. */
    boolean broken() {
        return Hangup.both(channel);
    }

    /**
     * Returns whether the client's machine has left probes unanswered for too long. A client that
     * is only busy, or reads no replies, is not unresponsive, because its kernel still answers.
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

    /** Resets the connection, so that the kernel refuses anything that still arrives on it. */
    void reset() {
        if (channel.config() instanceof SocketChannelConfig) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        var _ = channel.close();
    }
}
