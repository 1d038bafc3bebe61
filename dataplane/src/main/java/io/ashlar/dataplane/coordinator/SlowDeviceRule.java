package io.ashlar.dataplane.coordinator;

import io.ashlar.metadata.model.SlowDeviceLimits;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Decides when an extent does without a mirror whose device the metadata leader has marked as slow
 * (protocol.md, "Slow devices"). Such a mirror leaves the in-sync set when it delays a client, and
 * stays a resync target while the extent is written. Both need enough copies on other devices.
 */
final class SlowDeviceRule {

    private static final long MAX_WAIT = SlowDeviceLimits.LATENCY.toNanos();

    /** The idle timeout: after this long without a write, the mirror may rejoin. */
    private static final long IDLE_AFTER = Duration.ofMinutes(1).toNanos();

    /** The pause after a target could not keep up. Its restarts would hold a permit in vain. */
    private static final long RESYNC_PAUSE = Duration.ofMinutes(1).toNanos();

    private final ExtentState state;
    private final Flushes flushes;
    private long idleAt;
    private long resyncsAt;
    private boolean flattening;

    SlowDeviceRule(ExtentState state, Flushes flushes) {
        this.state = state;
        this.flushes = flushes;
        this.idleAt = state.now();
        this.resyncsAt = idleAt;
    }

    /** Called when a change has got its seq. */
    void sequenced() {
        idleAt = state.now() + IDLE_AFTER;
    }

    /** Sets whether the volume is being flattened, which ends only with all mirrors in sync. */
    void flattening(boolean yes) {
        flattening = yes;
    }

    /** Whether a member should leave. Members that are late too do not count as copies. */
    boolean mustLeave(MirrorSession member) {
        return applies(member) && isLate(member) && hasEnoughCopies(other -> !isLate(other));
    }

    /** Whether a target should not join yet. */
    boolean keepsOut(MirrorSession target) {
        return applies(target) && state.now() - idleAt < 0 && hasEnoughCopies(_ -> true);
    }

    /** Called when a target that is kept out has fallen too far behind. */
    void pauseResyncs() {
        resyncsAt = state.now() + RESYNC_PAUSE;
    }

    boolean pausesResyncs() {
        return state.now() - resyncsAt < 0;
    }

    boolean mayResync(MirrorSession target) {
        return !pausesResyncs() || !keepsOut(target);
    }

    /** A move needs all its mirrors in sync, to end and to keep every readable block (H39). */
    private boolean applies(MirrorSession session) {
        return state.onSlowDevice(session) && !flattening && state.row().retiring().isEmpty();
    }

    private boolean isLate(MirrorSession member) {
        return flushes.writeOrFlushWaitsSince(member, state.now() - MAX_WAIT);
    }

    private boolean hasEnoughCopies(Predicate<MirrorSession> counts) {
        return state.copies(
                        counts.and(state::canServeReads).and(other -> !state.onSlowDevice(other)))
                >= SlowDeviceLimits.requiredCopies(state.policy);
    }
}
