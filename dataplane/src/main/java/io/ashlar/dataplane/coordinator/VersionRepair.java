package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Repairs damaged blocks of in-sync mirrors, with all their versions (protocol.md, "Bad blocks").
 * It works on a few blocks of one page at a time:
 *
 * <ol>
 *   <li>It locks the page against writes, and waits until the earlier ones have committed.
 *   <li>It reads the blocks' versions from all members and resync targets.
 *   <li>It sends each member the versions that it has lost and another mirror can read.
 * </ol>
 *
 * <p>A repair that fails is not repeated here. Whoever found the damage requests it again.
 */
final class VersionRepair {

    private enum Step {
        IDLE,
        LOCKING,
        READING,
        WRITING
    }

    /** The most blocks that are repaired together. It bounds the memory for their versions. */
    private static final int BATCH_BLOCKS = 16;

    /** Requests are ignored while this many blocks wait. */
    private static final int MAX_QUEUED_BLOCKS = 1 << 16;

    /** How long to wait for a disk, which may need many seconds to give up on a bad sector. */
    private static final long TIMEOUT = Duration.ofSeconds(30).toNanos();

    private final ExtentState state;
    private final Writes writes;
    private final LostVersions lost = new LostVersions();
    private final BlockSet queued = new BlockSet();

    /** The blocks under repair. A block that is written meanwhile is removed (H16). */
    private final BlockSet batch = new BlockSet();

    private final List<HistoryQuery> queries = new ArrayList<>();

    /** The unacknowledged {@code CopyPage} requests, by id. */
    private final Map<Long, Copy> copies = new HashMap<>();

    private Step step = Step.IDLE;
    private int page = -1;
    private boolean locked;
    private long startedAt;

    private record Copy(MirrorSession to, long block) {}

    VersionRepair(ExtentState state, Writes writes) {
        this.state = state;
        this.writes = writes;
    }

    boolean busy() {
        return step != Step.IDLE || !queued.isEmpty();
    }

    /** Queues blocks that are damaged on some member. */
    void request(BlockSet blocks) {
        if (queued.size() < MAX_QUEUED_BLOCKS) {
            queued.addAll(blocks);
        }
    }

    /** Queues the blocks that a member has reported, and returns them. */
    BlockSet request(MirrorReply.Corrupt found) {
        BlockSet blocks = new BlockSet();
        for (long block : found.bad()) {
            blocks.add(new BlockRange(block, 1));
        }
        request(blocks);
        return blocks;
    }

    /**
     * Returns the blocks of a member's image with a lost version that another member, or the mirror
     * {@code also}, may still hold.
     */
    BlockSet recoverable(PageImage image, MirrorSession also) {
        if (!state.snapshots()) {
            return new BlockSet(); // any old versions belong to deleted snapshots
        }
        List<MirrorId> mirrors = new ArrayList<>(state.row().inSync());
        mirrors.add(also.mirror());
        return lost.recoverable(image, mirrors);
    }

    /**
     * Called when a resync sends an image. Its target may gain a version for which it was searched
     * in vain.
     */
    void copied(PageImage image) {
        lost.found(image);
    }

    /**
     * Called when a resync begins. The versions that its target received in an earlier resync did
     * not count in a search, and do now.
     */
    void resyncBegins(MirrorSession target) {
        lost.forget(target.mirror());
    }

    /**
     * Called when a resync's target has become a member. All its versions count from now on, so
     * neither earlier searches nor the one in progress cover it.
     */
    void joined(MirrorSession member) {
        lost.forget(member.mirror());
        if (queries.removeIf(query -> query.session() == member && !query.member())) {
            writeIfRead();
        }
    }

    /** Starts on the next blocks, unless a repair is in progress. Pages take turns. */
    void advance() {
        if (step != Step.IDLE || queued.isEmpty()) {
            return;
        }
        int later = unlockedFrom(page + 1);
        int next = later >= 0 ? later : unlockedFrom(0);
        if (next < 0) {
            return;
        }
        page = next;
        batch.addPage(page, BlockSet.firstOf(queued.mask(page), BATCH_BLOCKS));
        queued.removePage(page, batch.mask(page));
        step = Step.LOCKING;
        locked = true;
        writes.lock(page, this::read);
    }

    /** Returns the first queued page at or after {@code from} that is not locked, or -1. */
    private int unlockedFrom(int from) {
        int next = queued.nextPage(from);
        while (next >= 0 && writes.locked(next)) {
            next = queued.nextPage(next + 1);
        }
        return next;
    }

    private void read() {
        step = Step.READING;
        startedAt = state.now();
        for (MirrorSession session : state.sessions()) {
            if (session.ready()
                    && (state.member(session) ? !session.suspect() : writes.receives(session))) {
                queries.add(new HistoryQuery(state, session, page, batch));
            }
        }
        writeIfRead();
    }

    /** Called when a change has got its seq. */
    void sequenced(JournalRecord.Write record) {
        if (step == Step.READING && !(record.change() instanceof Change.Snapshot)) {
            batch.remove(record.change().range());
        }
    }

    /** Returns true if the reply belongs to a repair. */
    boolean received(MirrorReply reply) {
        if (step == Step.WRITING && reply instanceof MirrorReply.Copied(long id)) {
            Copy copy = copies.remove(id);
            if (copy != null) {
                state.port.noted(
                        new Note.BlockRepaired(state.extent(), copy.to().mirror(), copy.block()));
                endIfWritten();
            }
            return copy != null;
        }
        if (step == Step.READING && queries.stream().anyMatch(query -> query.received(reply))) {
            writeIfRead();
            return true;
        }
        return false;
    }

    private void writeIfRead() {
        if (!queries.stream().allMatch(HistoryQuery::done)) {
            return;
        }
        step = Step.WRITING;
        for (int index : BlockSet.indexes(batch.mask(page))) {
            write((long) page * Blocks.PER_PAGE + index);
        }
        queries.clear();
        batch.clear();
        unlock();
        endIfWritten();
    }

    private void write(long block) {
        VersionMerge merge = new VersionMerge(block, queries);
        Optional<BlockHistory> best = merge.best();
        if (best.isEmpty()) {
            return;
        }
        Set<MirrorId> searched = merge.exhausted();
        for (HistoryQuery answer : queries) {
            if (!answer.member()) {
                continue;
            }
            if (answer.history(block).isPresent()) {
                Optional<BlockHistory> better = merge.improved(answer);
                better.ifPresent(history -> copy(answer.session(), history));
                lost.addOwn(better.orElse(answer.history(block).get()), best.get(), searched);
            } else {
                answer.corruptSeq(block)
                        .ifPresent(seq -> repairCurrent(answer.session(), seq, best.get()));
            }
        }
        if (lost.add(best.get(), searched) && searched.containsAll(state.row().inSync())) {
            state.port.noted(new Note.BlockUnreadable(state.extent(), block));
        }
    }

    /** Leaves the member's old versions alone, because they could not be read. */
    private void repairCurrent(MirrorSession member, long seq, BlockHistory good) {
        if (good.neverWritten()) {
            copy(member, good); // after a Repair, a clone would no longer inherit the block
        } else {
            state.repair(member, new MirrorRequest.Repair(good.block(), seq, good.current()));
        }
    }

    private void copy(MirrorSession member, BlockHistory history) {
        long id = state.nextRequest();
        copies.put(id, new Copy(member, history.block()));
        state.send(
                member, new MirrorRequest.CopyPage(id, BlockHistory.image(page, List.of(history))));
    }

    private void endIfWritten() {
        if (copies.isEmpty()) {
            step = Step.IDLE;
        }
    }

    private void unlock() {
        if (locked) {
            locked = false;
            writes.unlock(page);
        }
    }

    /** Whether a repaired block is in flight to this mirror. */
    boolean writesTo(MirrorSession session) {
        return copies.values().stream().anyMatch(copy -> copy.to() == session);
    }

    /** Continues without a mirror whose session has ended. */
    void sessionEnded(MirrorSession session) {
        if (step == Step.READING) {
            queries.removeIf(query -> query.session() == session);
            writeIfRead();
        } else if (step == Step.WRITING) {
            copies.values().removeIf(copy -> copy.to() == session);
            endIfWritten();
        }
    }

    /** Lets clients write while a disk is slow, and later continues without that disk. */
    void tick() {
        if (step == Step.READING && state.now() - startedAt > state.timing.term()) {
            unlock();
            if (state.now() - startedAt > TIMEOUT) {
                queries.removeIf(query -> !query.done());
                writeIfRead();
            }
        }
    }
}
