package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.message.Timing;

/**
 * Decides how long one extent waits for a mirror (protocol.md, "Failure detection"): briefly if its
 * process is gone, until the silence limit if its server sends nothing, and until the slow limit if
 * the server is only busy. Time in which the coordinator's loop was paused does not count.
 */
final class FailureDetector {

    private final ExtentState state;
    private final Timing timing;
    private final Liveness liveness;

    FailureDetector(ExtentState state, Timing timing, Liveness liveness) {
        this.state = state;
        this.timing = timing;
        this.liveness = liveness;
    }

    /** What has waited since before this instant has waited longer than the slow limit. */
    long slowSince() {
        return liveness.ago(timing.slowLimit(), state.now());
    }

    /** Whether a mirror without a session is given up. */
    boolean unreachable(Peer peer) {
        long waited = peer.inStateFor(state.now());
        return exceeds(waited, timing.linkGrace())
                && (!mayConnect(peer)
                        || exceeds(waited, slowLimit())
                        || (state.inUse() && serverSilent(peer, timing.silenceLimit())));
    }

    /** Whether a mirror has left its {@code Fence} or an {@code Ask} unanswered for too long. */
    boolean silent(Peer peer) {
        return overdue(peer, state.inUse());
    }

    /** The same in a takeover, for which a client is always assumed to wait. */
    boolean silentInTakeover(Peer peer) {
        return overdue(peer, true);
    }

    private boolean overdue(Peer peer, boolean clientWaits) {
        long now = state.now();
        long waited =
                peer.state() == Peer.State.FENCING ? peer.inStateFor(now) : peer.silentFor(now);
        return exceeds(waited, timing.silenceLimit())
                && (exceeds(waited, slowLimit())
                        || (clientWaits && serverSilent(peer, timing.silenceLimit())));
    }

    /**
     * Whether a takeover that began at {@code startedAt} waits for a member's answer to the fence,
     * for the sake of redundancy only. A server that has its session with the metadata group is
     * given longer: its mirror may be keeping a promise to an older coordinator.
     */
    boolean mayStillAnswer(Peer peer, long startedAt) {
        long now = state.now();
        boolean expected = peer.expected();
        long silence = expected ? 2 * timing.term() : timing.silenceLimit();
        return switch (peer.state()) {
            case FENCING -> {
                long waited = peer.inStateFor(now);
                yield !exceeds(waited, expected ? silence : timing.stallLimit())
                        || (!exceeds(waited, slowLimit()) && !serverSilent(peer, silence));
            }
            case NONE -> {
                long waited = now - startedAt;
                yield !exceeds(waited, expected ? timing.term() : timing.linkGrace())
                        || (mayConnect(peer)
                                && !exceeds(waited, slowLimit())
                                && !serverSilent(peer, silence));
            }
            case FAILED, READY -> false;
        };
    }

    private long slowLimit() {
        return Math.max(timing.slowLimit(), timing.silenceLimit());
    }

    private boolean mayConnect(Peer peer) {
        return peer.linkUp() || liveness.isConnecting(peer.server());
    }

    private boolean serverSilent(Peer peer, long time) {
        return !peer.local() && liveness.silent(peer.server(), time, state.now());
    }

    /** Whether the loop has run for more than {@code limit} within the last {@code waited}. */
    private boolean exceeds(long waited, long limit) {
        if (waited <= limit) {
            return false;
        }
        long now = state.now();
        return waited > now - liveness.ago(limit, now);
    }
}
