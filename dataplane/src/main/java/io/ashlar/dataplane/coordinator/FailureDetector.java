package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;

/**
 * Decides how long the coordinator of one extent waits for a mirror that does not reply
 * (protocol.md, "Failure detection"). The timeout depends on the state of the mirror's server:
 *
 * <ul>
 *   <li>If its process has ended, the short {@code Timing.linkGrace} applies.
 *   <li>If it sends nothing at all, {@code Timing.silenceLimit} applies.
 *   <li>If it is alive but busy, the long {@code Timing.slowLimit} applies.
 * </ul>
 *
 * <p>Time in which the coordinator's own event loop was paused does not count.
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

    /** Returns a cutoff time: a request that was sent before it has exceeded the slow limit. */
    long slowSince() {
        return liveness.ago(timing.slowLimit(), state.now());
    }

    /** Whether a mirror without a session has timed out. */
    boolean unreachable(MirrorSession session) {
        long waited = session.inStateFor(state.now());
        return exceeds(waited, timing.linkGrace())
                && (!mayConnect(session)
                        || exceeds(waited, slowLimit())
                        || (state.inUse() && serverSilent(session, timing.silenceLimit())));
    }

    /** Whether a mirror has left its {@code Fence} or an {@code Ask} unanswered for too long. */
    boolean silent(MirrorSession session) {
        return overdue(session, state.inUse());
    }

    /** Like {@link #silent}, but assumes that a client is waiting, as a takeover always does. */
    boolean silentInTakeover(MirrorSession session) {
        return overdue(session, true);
    }

    private boolean overdue(MirrorSession session, boolean clientWaits) {
        long now = state.now();
        long waited =
                session.state() == MirrorSession.State.FENCING
                        ? session.inStateFor(now)
                        : session.silentFor(now);
        return exceeds(waited, timing.silenceLimit())
                && (exceeds(waited, slowLimit())
                        || (clientWaits && serverSilent(session, timing.silenceLimit())));
    }

    /**
     * Whether a takeover that began at {@code startedAt} should keep waiting for a member's reply
     * to the fence. Waiting avoids dropping a healthy mirror from the in-sync set; correctness does
     * not depend on it. A server with a live metadata session is given more time, because its
     * mirror may be waiting for an older read lease to expire.
     */
    boolean mayStillAnswer(MirrorSession session, long startedAt) {
        long now = state.now();
        boolean expected = session.expected();
        long silence = expected ? 2 * timing.term() : timing.silenceLimit();
        return switch (session.state()) {
            case FENCING -> {
                long waited = session.inStateFor(now);
                yield !exceeds(waited, expected ? silence : timing.stallLimit())
                        || (!exceeds(waited, slowLimit()) && !serverSilent(session, silence));
            }
            case NONE -> {
                long waited = now - startedAt;
                yield !exceeds(waited, expected ? timing.term() : timing.linkGrace())
                        || (mayConnect(session)
                                && !exceeds(waited, slowLimit())
                                && !serverSilent(session, silence));
            }
            case FAILED, READY -> false;
        };
    }

    /**
     * Whether the link to a mirror's server is silent or unstable, although that server is healthy.
     */
    boolean hasLinkTrouble(MirrorSession session) {
        ServerId server = session.server();
        return liveness.isJudged(server)
                && !liveness.impaired(server)
                && (hasUnstableLink(session) || serverSilent(session, timing.stallLimit()));
    }

    boolean hasUnstableLink(MirrorSession session) {
        return liveness.brokeWithin(session.server(), slowLimit(), state.now());
    }

    private long slowLimit() {
        return Math.max(timing.slowLimit(), timing.silenceLimit());
    }

    private boolean mayConnect(MirrorSession session) {
        return session.linkUp() || liveness.isConnecting(session.server());
    }

    private boolean serverSilent(MirrorSession session, long time) {
        return !session.local() && liveness.silent(session.server(), time, state.now());
    }

    /**
     * Whether a wait of {@code waited} nanoseconds exceeds {@code limit}, not counting pauses of
     * the event loop.
     */
    private boolean exceeds(long waited, long limit) {
        if (waited <= limit) {
            return false;
        }
        long now = state.now();
        return waited > now - liveness.ago(limit, now);
    }
}
