package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Reply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which blocks of one extent a clone still inherits from its origin snapshot. These are the
 * blocks that the clone has never changed. When a new coordinator starts, it asks each in-sync
 * mirror for a list of the blocks that the clone has changed. From then on, it adds the blocks of
 * each committed change itself.
 *
 * <p>A mirror's list can contain too many blocks, for two reasons:
 *
 * <ul>
 *   <li>A mirror also lists blocks that it has lost, even if they were never changed. A block
 *       therefore counts as changed only if all the mirrors list it.
 *   <li>A mirror also lists changes that have not committed yet. The lists are therefore used only
 *       after all changes that were in flight when the last list arrived have committed.
 * </ul>
 */
final class Inheritance {

    private static final int MAX_RUNS = 1024;

    private final ExtentState state;
    private final BlockSource origin;
    private final long firstBlock;

    /** The blocks that the clone has ever changed. */
    private final BlockSet own = new BlockSet();

    private final Map<MirrorSession, Long> asked = new HashMap<>();
    private final Set<MirrorSession> answered = new HashSet<>();
    private @Nullable BlockSet common;
    private boolean listed;
    private boolean over;
    private long countsFrom;

    /**
     * Creates the tracker for an extent.
     *
     * @param firstBlock the extent's first block in the volume
     */
    Inheritance(ExtentState state, BlockSource origin, long firstBlock) {
        this.state = state;
        this.origin = origin;
        this.firstBlock = firstBlock;
    }

    /** Whether the members' lists of changed blocks are still outstanding. */
    boolean listing() {
        return !listed && !over;
    }

    /** Requests the lists, and finishes once all members that are not suspect have replied. */
    void advance() {
        if (!listing()) {
            return;
        }
        boolean all = true;
        for (MirrorSession session : state.sessions()) {
            if (state.member(session) && !session.suspect() && !answered.contains(session)) {
                all = false;
                if (session.ready() && !asked.containsKey(session)) {
                    long id = state.nextRequest();
                    asked.put(session, id);
                    state.send(session, new MirrorRequest.ListChanged(id, 0));
                }
            }
        }
        BlockSet changed = common;
        if (all && changed != null) {
            own.addAll(changed);
            listed = true;
            common = null;
        }
    }

    /** Called when the session with a mirror has ended. */
    void lost(MirrorSession session) {
        asked.remove(session);
    }

    /**
     * Handles a member's list of changed blocks, and returns true if this object had requested it.
     * {@code lastSeq} is the seq of the extent's newest change.
     */
    boolean received(MirrorSession session, MirrorReply.Changed reply, long lastSeq) {
        if (!asked.remove(session, reply.id())) {
            return false;
        }
        if (!listed) {
            answered.add(session);
            countsFrom = lastSeq;
            if (common == null) {
                common = reply.blocks();
            } else {
                common.retainAll(reply.blocks());
            }
            advance();
        }
        return true;
    }

    /** Whether the inherited blocks are known, given the highest committed seq. */
    boolean known(long committed) {
        return over || (listed && committed >= countsFrom);
    }

    void committed(BlockRange range) {
        if (!over) {
            own.add(range);
        }
    }

    /** Ends inheritance. From now on, unwritten blocks read as zeros. */
    void over() {
        over = true;
        own.clear();
    }

    /** Whether a block is inherited, as far as is known. */
    boolean inherited(long block) {
        return !over && !own.contains(block);
    }

    /** Returns the inherited part of a read that is sent now, if there is one. */
    Optional<InheritedRead> of(BlockRange range) {
        return over
                ? Optional.empty()
                : Optional.of(new InheritedRead(runs(range))).filter(part -> !part.none());
    }

    /**
     * Returns the inherited blocks as {@code ABSENT}, and the others as {@code DATA}. The result of
     * a fragmented range may end early, but not within its first {@link #MAX_RUNS} blocks.
     */
    private BlockRuns runs(BlockRange range) {
        BlockRuns.Builder runs = new BlockRuns.Builder();
        long block = range.first();
        for (int i = 0; i < MAX_RUNS && block < range.end(); i++) {
            long end = own.runEnd(block, range.end());
            runs.add(own.contains(block) ? PageImage.DATA : PageImage.ABSENT, (int) (end - block));
            block = end;
        }
        return runs.build();
    }

    /** Reads the inherited part from the origin. */
    void fetch(PendingRead read, InheritedRead inherited, Reply<InheritedRead> then) {
        long first = firstBlock + read.range().first() + inherited.from();
        int count = inherited.to() - inherited.from();
        if (read.survey()) {
            origin.runs(first, count, Reply.then(kinds -> then.done(inherited.with(kinds)), then));
            return;
        }
        Reply<Payload> reply = Reply.then(found -> then.done(inherited.with(found)), then);
        if (read.background()) {
            origin.readInBackground(first, count, reply);
        } else {
            origin.read(first, count, reply);
        }
    }
}
