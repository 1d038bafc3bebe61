package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.front.InputBuffer;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Detects that a client has closed its socket even though the FIN has not arrived. The FIN can be
 * stuck in the client's kernel behind data that this server has not read. The probe sends one byte
 * to the client. The client's kernel answers with a reset if the socket is closed, and acknowledges
 * the byte otherwise. Runs on the connection's loop.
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

    /** Numbers the probes, so that only the answer to the latest one counts. */
    private long probes;

    /**
     * Creates a probe for a client that is assumed to be connected.
     *
     * @param send the action that sends at least one byte to the client
     * @param answered the action to run when the client's kernel has acknowledged that byte or
     *     reset the connection
     */
    CloseProbe(EventLoop loop, ClientSocket socket, Runnable send, Runnable answered) {
        this.loop = loop;
        this.socket = socket;
        this.send = send;
        this.answered = answered;
    }

    /** Marks the client as possibly gone, if enough input is pending to hide a close. */
    void doubt(InputBuffer input) {
        if (socket.mayHideClose(input.bytes())) {
            state = State.IN_DOUBT;
        }
    }

    /**
     * Sends a probe if the client may be gone. A reply to the client must be outstanding, because
     * the probe is a byte of that reply.
     */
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

    /** Returns whether the client counts as connected. */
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
