package io.ashlar.dataplane.coordinator;

import io.ashlar.metadata.model.SlowDeviceLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Decides when an extent does without a mirror that the metadata leader advises it to avoid
 * (protocol.md, "Avoided mirrors"). That is a mirror on a slow device, on an impaired server, or on
 * a file system that other files have filled. It leaves the in-sync set when it hinders a client,
 * and stays a resync target while the extent is in use. Both need enough copies on other devices.
 */
final class AvoidanceRule {

    private static final long MAX_WAIT = SlowDeviceLimits.LATENCY.toNanos();

    /** The idle timeout: after this long without a write, the mirror may rejoin. */
    private static final long IDLE_AFTER = Duration.ofMinutes(1).toNanos();

    /** The pause after a target could not keep up. Its restarts would hold a permit in vain. */
    private static final long RESYNC_PAUSE = Duration.ofMinutes(1).toNanos();

    /** How long writes wait to learn whether other files have filled a member's file system. */
    private static final long FULL_GRACE = Duration.ofSeconds(4).toNanos();

    private final ExtentState state;
    private final Flushes flushes;
    private long idleAt;
    private long unusedAt;
    private long resyncsAt;

    /** When a write first found a member full, if that member has been low on space since. */
    private OptionalLong fullSince = OptionalLong.empty();

    private boolean flattening;

    AvoidanceRule(ExtentState state, Flushes flushes) {
        this.state = state;
        this.flushes = flushes;
        this.idleAt = state.now();
        this.unusedAt = idleAt;
        this.resyncsAt = idleAt;
    }

    /** Called for each request of a client. */
    void requested() {
        unusedAt = state.now() + IDLE_AFTER;
    }

    /** Called when a change has got its seq. */
    void sequenced() {
        idleAt = state.now() + IDLE_AFTER;
        if (fullSince.isPresent() && state.required().stream().allMatch(AvoidanceRule::hasSpace)) {
            fullSince = OptionalLong.empty();
        }
    }

    /** Sets whether the volume is being flattened, which ends only with all mirrors in sync. */
    void flattening(boolean yes) {
        flattening = yes;
    }

    /** Returns why a member should leave. Members that are late too do not count as copies. */
    Optional<LeaveReason> whyLeave(MirrorSession member) {
        if (!applies(member) || !hasEnoughCopies(other -> !isLate(other))) {
            return Optional.empty();
        }
        if (state.onImpairedServer(member) && isInUse()) {
            return Optional.of(LeaveReason.IMPAIRED_SERVER);
        }
        if (state.onFullFileSystem(member) && fullSince.isPresent() && hasSpaceElsewhere()) {
            return Optional.of(LeaveReason.FULL_FILE_SYSTEM);
        }
        return state.isSlow(member) && isLate(member)
                ? Optional.of(LeaveReason.SLOW_DEVICE)
                : Optional.empty();
    }

    /** Whether a target should not join yet. Reads, too, depend on the link to each member. */
    boolean keepsOut(MirrorSession target) {
        return applies(target)
                && (state.now() - idleAt < 0 || (state.onImpairedServer(target) && isInUse()))
                && hasEnoughCopies(_ -> true);
    }

    /**
     * Whether a write that does not fit on some members should wait instead of failing, because
     * those members may be about to leave.
     */
    boolean awaitsRemovalOfFull(long cost) {
        List<MirrorSession> full =
                state.required().stream()
                        .filter(session ->
                                SpaceCheck.verdict(session, cost) == SpaceCheck.Verdict.FULL)
                        .toList();
        if (isSuspended()
                || !hasSpaceElsewhere()
                || !full.stream()
                        .allMatch(session -> state.port.liveness().isJudged(session.server()))) {
            fullSince = OptionalLong.empty();
            return false;
        }
        if (fullSince.isEmpty()) {
            fullSince = OptionalLong.of(state.now());
        }
        return state.now() - fullSince.getAsLong() < FULL_GRACE
                || full.stream().allMatch(state::onFullFileSystem);
    }

    private boolean hasSpaceElsewhere() {
        return hasEnoughCopies(AvoidanceRule::hasSpace);
    }

    private static boolean hasSpace(MirrorSession session) {
        return session.freeBytes() >= SlowDeviceLimits.MIN_FREE_BYTES;
    }

    private boolean isInUse() {
        return state.now() - unusedAt < 0;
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

    private boolean applies(MirrorSession session) {
        return isAvoided(session) && !isSuspended();
    }

    private boolean isAvoided(MirrorSession session) {
        return state.isSlow(session) || state.onFullFileSystem(session);
    }

    /** A move needs all its mirrors in sync, to end and to keep every readable block (H39). */
    private boolean isSuspended() {
        return flattening || !state.row().retiring().isEmpty();
    }

    private boolean isLate(MirrorSession member) {
        return flushes.writeOrFlushWaitsSince(member, state.now() - MAX_WAIT);
    }

    /** A server in maintenance mode is about to stop, so its copy does not count. */
    private boolean hasEnoughCopies(Predicate<MirrorSession> counts) {
        return state.copies(
                        counts.and(state::canServeReads)
                                .and(other ->
                                        !isAvoided(other)
                                                && !state.port
                                                        .liveness()
                                                        .isInMaintenance(other.server())))
                >= SlowDeviceLimits.requiredCopies(state.policy);
    }
}
