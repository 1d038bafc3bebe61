package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Verifies that one staying member holds everything that any member can read, so that retiring
 * mirrors may leave (protocol.md, hazard H39). It reads all versions of all written blocks from
 * that member, has damaged ones repaired and reads them again, and then flushes the member.
 *
 * <p>A move needs no check if its new mirror was filled in this epoch, because the resync gives the
 * same guarantee.
 */
final class RetirementCheck {

    private final ExtentState state;
    private final Writes writes;
    private final VersionRepair repair;
    private final CopyBudget budget;
    private final ResyncThrottle throttle;
    private final MirrorSession member;

    /** The blocks that have yet to be read without damage. */
    private final BlockSet left = new BlockSet();

    private final UnreadableBlocks unreadable = new UnreadableBlocks();
    private boolean listed;
    private boolean zerosSkipped;

    /** What the read in flight has taken from the budget. */
    private long charged;

    /** The id of the request in flight; 0 if there is none. */
    private long request;

    private RetirementCheck(
            ExtentState state,
            Writes writes,
            VersionRepair repair,
            CopyBudget budget,
            ResyncThrottle throttle,
            MirrorSession member) {
        this.state = state;
        this.writes = writes;
        this.repair = repair;
        this.budget = budget;
        this.throttle = throttle;
        this.member = member;
    }

    /** Returns a check of the staying member that is cheapest to read, if any is reachable. */
    static Optional<RetirementCheck> begin(
            ExtentState state,
            Writes writes,
            VersionRepair repair,
            CopyBudget budget,
            ResyncThrottle throttle) {
        return state.sessions().stream()
                .filter(session -> state.stays(session) && state.canServeReads(session))
                .min(Comparator.comparing(state::isSlow).thenComparing(s -> !s.local()))
                .map(member ->
                        new RetirementCheck(state, writes, repair, budget, throttle, member));
    }

    /** Whether the checked mirror is still in sync, and not retiring itself. */
    boolean valid() {
        return state.stays(member);
    }

    long blocksToRead() {
        return left.size();
    }

    /** The blocks that have yet to be read, once they are listed. */
    Optional<BlockSet> remaining() {
        return listed ? Optional.of(left) : Optional.empty();
    }

    /** The first damaged block whose repair is overdue. */
    OptionalLong unreadableBlock() {
        return unreadable.firstReported(left);
    }

    /** Sends the next request, unless one is in flight. */
    void advance() {
        if (request != 0 || !state.canServeReads(member)) {
            return;
        }
        if (!listed) {
            request = state.nextRequest();
            state.send(member, new MirrorRequest.ListChanged(request, 0));
        } else if (left.isEmpty()) {
            request = state.nextRequest(); // a repair must not be lost in a power failure
            state.send(member, new MirrorRequest.Flush(request, writes.lastSeq()));
        } else if (!zerosSkipped && budget.permits().neededFor(state.pages())) {
            request = state.nextRequest();
            state.send(member, new MirrorRequest.ListZeros(request));
        } else if (throttle.mayBegin(0, state.now()) && budget.any(state.now())) {
            readNextPage();
        }
    }

    private void readNextPage() {
        long now = state.now();
        for (int page = left.nextPage(0); page >= 0; page = left.nextPage(page + 1)) {
            long[] due = unreadable.without(member.mirror(), page, left.mask(page), now);
            if (Arrays.stream(due).anyMatch(word -> word != 0)) {
                long[] mask =
                        BlockSet.firstOf(due, Math.min(throttle.blocks(now), budget.blocks()));
                charged = (long) Blocks.SIZE * BlockSet.indexes(mask).length;
                budget.charge(charged, now);
                throttle.begins(now);
                request = state.nextRequest();
                state.send(member, new MirrorRequest.ReadImage(request, page, mask));
                return;
            }
        }
    }

    /** Returns true if the reply belongs to this check. */
    boolean received(MirrorReply reply) {
        if (request == 0) {
            return false;
        }
        if (reply instanceof MirrorReply.Changed(long id, BlockSet written) && id == request) {
            left.addAll(written);
            listed = true;
        } else if (reply instanceof MirrorReply.Zeros(long id, List<ZeroRun> runs)
                && id == request) {
            runs.forEach(run -> left.remove(run.range()));
            zerosSkipped = true;
        } else if (reply instanceof MirrorReply.Image(long id, PageImage image) && id == request) {
            budget.correct(charged, image, state.now());
            BlockSet damaged = repair.recoverable(image, member);
            repair.request(damaged);
            left.removePage(image.page(), image.mask());
            left.addAll(damaged);
            readEnded(damaged);
        } else if (reply instanceof MirrorReply.Corrupt corrupt && corrupt.id() == request) {
            readEnded(repair.request(corrupt));
        } else if (reply instanceof MirrorReply.Flushed(long id) && id == request) {
            member.verified(true);
            return true;
        } else {
            return false;
        }
        request = 0;
        advance();
        return true;
    }

    private void readEnded(BlockSet damaged) {
        unreadable.awaitRepair(member.mirror(), damaged, state.now());
        throttle.ended(state.now());
    }

    /** Repeats the request in flight in the mirror's next session. */
    void sessionEnded(MirrorSession session) {
        if (session == member) {
            request = 0;
        }
    }
}
