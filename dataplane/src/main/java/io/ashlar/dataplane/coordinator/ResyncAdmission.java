package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.coordinator.ListPermits.Use;
import io.ashlar.dataplane.journal.ResyncSize;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds one extent's {@link ListPermits}. A resync needs a permit to list the stale blocks, and
 * exchanges it for a permit to copy them. If that one is not free, the resync ends and only its
 * size is kept. The mirror then waits without a session, and is listed again in its turn.
 *
 * <p>No holder waits for a second permit, but one that has found damage may wait for the resync of
 * a retiring mirror (H39). That resync then uses a separate limit, whose holders never wait for a
 * retiring mirror. So there is no deadlock.
 */
final class ResyncAdmission {

    /** The first pause after a target's device has refused to start another resync. It doubles. */
    private static final long MIN_PAUSE = Duration.ofSeconds(2).toNanos();

    private static final long MAX_PAUSE = Duration.ofMinutes(1).toNanos();

    /** Thousands of extents may be queued, so their priorities are not computed at every tick. */
    private static final long REVIEW_INTERVAL = Duration.ofMillis(250).toNanos();

    private final ExtentState state;
    private final CopyBudget budget;
    private final int extentPages;
    private final Map<MirrorSession, Request> resyncs = new HashMap<>();
    private @Nullable Request check;
    private long tickedAt;
    private long sinceReviewNanos;
    private long retiringQueuedNanos;

    private final class Request {
        private final Use use;
        private final ListPermits.Permit permit;
        private final boolean urgent = state.lacksCopies();
        private final int copies = state.reachableCopies();
        private long blocks;
        private long fewestBlocks = Long.MAX_VALUE;
        private boolean foundDamage;
        private boolean refused;
        private long pauseNanos;

        Request(Use use, DeviceId target, int pages, boolean preferred) {
            this.use = use;
            this.permit =
                    budget.permits()
                            .request(
                                    use,
                                    state.row().volume(),
                                    new ListPermits.Disks(source(), target),
                                    pages,
                                    new ListPermits.Priority(preferred || urgent, copies));
        }

        boolean priorityChanged() {
            return urgent != state.lacksCopies() || copies != state.reachableCopies();
        }

        boolean granted() {
            return permit.granted(state.now());
        }

        /**
         * Work that waits for the volume's rate limit has not stalled. A resync that is blocked by
         * damage counts as stalled, even if it copies the latest writes after each restart.
         */
        void holds(int pages, long blocksLeft) {
            boolean progress = foundDamage ? blocksLeft < fewestBlocks : blocksLeft != blocks;
            if (progress || !budget.any(state.now())) {
                permit.advanced(pages, state.now());
            }
            blocks = blocksLeft;
            fewestBlocks = Math.min(fewestBlocks, blocksLeft);
        }
    }

    ResyncAdmission(ExtentState state, CopyBudget budget) {
        this.state = state;
        this.budget = budget;
        this.extentPages = state.pages();
    }

    private DeviceId source() {
        return state.required().stream()
                .min(Comparator.comparing(member -> !member.local()))
                .orElseThrow()
                .device();
    }

    private boolean unlimited() {
        return !budget.permits().neededFor(extentPages);
    }

    /**
     * Whether a mirror outside the in-sync set may get a session, which starts its resync.
     *
     * @param unwritten whether the extent has no changes to list
     */
    boolean mayStart(MirrorSession target, boolean unwritten) {
        if (unlimited() || (unwritten && !resyncs.containsKey(target))) {
            return true;
        }
        Request request =
                resyncs.computeIfAbsent(
                        target, _ -> new Request(Use.LISTING, target.device(), extentPages, false));
        request.refused &= target.inStateFor(state.now()) < request.pauseNanos;
        return !request.refused && request.granted();
    }

    /**
     * Whether a resync may keep its complete list, and copy those blocks.
     *
     * @param blocks how many of them are not in zero runs
     */
    boolean mayCopy(MirrorSession target, BlockSet stale, long blocks) {
        if (!budget.permits().neededFor(stale.pageCount())) {
            release(target);
            return true;
        }
        Request request = resyncs.get(target);
        if (request == null || request.use == Use.LISTING) {
            release(target);
            // The list of an interrupted resync takes memory on the target until it is finished.
            request =
                    new Request(
                            awaited(target) ? Use.AWAITED_COPY : copyUse(ResyncSize.of(stale)),
                            target.device(),
                            stale.pageCount(),
                            !target.stale().isEmpty());
            resyncs.put(target, request);
        }
        request.blocks = blocks;
        return request.granted();
    }

    /** Whether a resync that holds a permit may be waiting for this mirror. */
    private boolean awaited(MirrorSession target) {
        return state.retiring(target)
                && resyncs.entrySet().stream()
                        .anyMatch(
                                other -> other.getKey() != target && other.getValue().foundDamage);
    }

    /** Whether a mirror's request would now have another priority or use. */
    private boolean outdated(MirrorSession target) {
        Request request = Objects.requireNonNull(resyncs.get(target));
        return request.priorityChanged()
                || (request.use != Use.LISTING
                        && request.use != Use.AWAITED_COPY
                        && awaited(target));
    }

    private Use copyUse(ResyncSize size) {
        if (state.lacksCopies()) {
            return size == ResyncSize.LONG ? Use.URGENT_LONG_COPY : Use.URGENT_SHORT_COPY;
        }
        return size == ResyncSize.LONG ? Use.LONG_COPY : Use.SHORT_COPY;
    }

    /** Records what a running resync has left to copy. */
    void holds(MirrorSession target, int pages, long blocks, boolean foundDamage) {
        Request request = resyncs.get(target);
        if (request != null) {
            request.foundDamage |= foundDamage;
            request.holds(pages, blocks);
        }
    }

    /**
     * Handles a mirror's error. If its device is busy with other resyncs, the permit is kept,
     * because the next holder would list its blocks in vain too.
     */
    void failed(MirrorSession target, ErrorCode code) {
        Request request = resyncs.get(target);
        if (request != null && request.use != Use.LISTING && code == ErrorCode.UNAVAILABLE) {
            request.refused = true;
            request.pauseNanos = Math.clamp(2 * request.pauseNanos, MIN_PAUSE, MAX_PAUSE);
        } else {
            release(target);
        }
    }

    /** The number of blocks that a mirror was last known to lack; 0 before they are listed. */
    long blocksToCopy(MirrorSession target) {
        Request request = resyncs.get(target);
        return request == null ? 0 : request.blocks;
    }

    /** Whether a resync waits for its turn, or is known to have blocks to copy. */
    boolean pending() {
        return !resyncs.isEmpty()
                && resyncs.values().stream()
                        .anyMatch(request -> request.use != Use.LISTING || !request.granted());
    }

    /** Whether a mirror waits for its turn, on this server or on its device. */
    boolean queued(MirrorSession target) {
        Request request = resyncs.get(target);
        return request != null && (request.refused || !request.granted());
    }

    /** The total time for which a retiring mirror has been {@link #queued}. */
    long retiringQueuedNanos() {
        return retiringQueuedNanos;
    }

    /**
     * Releases the permits of mirrors that have joined, are unreachable or are no longer wanted. A
     * queued request that is outdated is withdrawn, so that it is made again.
     */
    void tick() {
        long elapsed = state.now() - tickedAt;
        tickedAt += elapsed;
        if (resyncs.isEmpty()) {
            return;
        }
        sinceReviewNanos += elapsed;
        boolean review = sinceReviewNanos >= REVIEW_INTERVAL;
        sinceReviewNanos %= REVIEW_INTERVAL;
        boolean retiringQueued = false;
        for (MirrorSession target : List.copyOf(resyncs.keySet())) {
            retiringQueued |= state.retiring(target) && queued(target);
            if (!target.linkUp()
                    || !state.wanted(target)
                    || state.required(target)
                    || (review && queued(target) && outdated(target))) {
                release(target);
            }
        }
        if (retiringQueued) {
            retiringQueuedNanos += elapsed;
        }
    }

    void release(MirrorSession target) {
        Request request = resyncs.remove(target);
        if (request != null) {
            request.permit.release();
        }
    }

    /** Whether a {@link RetirementCheck} may run. */
    boolean mayCheck() {
        if (unlimited()) {
            return true;
        }
        if (check == null) {
            check = new Request(Use.CHECK, source(), extentPages, false);
        }
        return check.granted();
    }

    /** Records what the check has left to read. */
    void checks(BlockSet left) {
        if (check != null) {
            check.holds(left.pageCount(), left.size());
        }
    }

    void releaseCheck() {
        if (check != null) {
            check.permit.release();
            check = null;
        }
    }

    void releaseAll() {
        List.copyOf(resyncs.keySet()).forEach(this::release);
        releaseCheck();
    }
}
