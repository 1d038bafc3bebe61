package io.ashlar.dataplane.nbd;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Finds a close that waits in the client's kernel, behind data which this server has not read. That
 * kernel answers any byte with a reset if the client has closed, and acknowledges it otherwise. On
 * the connection's loop.
 */
final class CloseProbe {
    private static final long POLL_MILLIS = 2;

    private enum State {
        SURE,
        IN_DOUBT,
        ASKED
    }

    private final EventLoop loop;
    private final ClientSocket socket;
    private final Runnable send;
    private final Runnable answered;
    private State state = State.SURE;

    /** Counts the questions: only the answer to the last one ends a doubt. */
    private long probes;

    /**
     * Without a doubt.
     *
     * @param send sends the client a byte or more
     * @param answered runs when the client's kernel has acknowledged that, or has reset the
     *     connection
     */
    CloseProbe(EventLoop loop, ClientSocket socket, Runnable send, Runnable answered) {
        this.loop = loop;
        this.socket = socket;
        this.send = send;
        this.answered = answered;
    }

    /** The client may have gone elsewhere, and no close was seen behind this inflow. */
    void doubt(InputBuffer input) {
        if (socket.mayHideClose(input.bytes())) {
            state = State.IN_DOUBT;
        }
    }

    /** Asks if there is a doubt. The client must be owed a reply. */
    void ask() {
        if (state == State.IN_DOUBT) {
            state = State.ASKED;
            long probe = ++probes;
            loop.execute(() -> {
                if (probe == probes) {
                    send.run();
                    poll(probe);
                }
            });
        }
    }

    /** Whether the client counts as being there. */
    boolean sure() {
        return state == State.SURE;
    }

    private void poll(long probe) {
        if (probe != probes) {
            return;
        }
        if (socket.unacknowledged()) {
            var _ = loop.schedule(() -> poll(probe), POLL_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        if (state == State.ASKED) {
            state = State.SURE;
        }
        answered.run();
    }
}
