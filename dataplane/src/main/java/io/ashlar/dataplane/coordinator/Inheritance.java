package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Reply;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one extent of a clone has from its origin: every block that was never changed. After a
 * takeover the members list those that were; from then on they are noted as they are committed.
 *
 * <p>A member also lists what it lost, whether that was changed or not: only what all of them list
 * counts. A list may name a change that is not on all mirrors yet, so it counts when those are that
 * had a seq as it came.
 */
final class Inheritance {

    private final ExtentState state;
    private final BlockSource origin;
    private final long firstBlock;
    private final OwnBlocks own;
    private final Map<MirrorSession, Long> asked = new HashMap<>();
    private final Set<MirrorSession> answered = new HashSet<>();
    private @Nullable BlockSet common;
    private boolean listed;
    private boolean over;
    private long countsFrom;

    /**
     * Of an extent.
     *
     * @param firstBlock of the extent, in the volume
     */
    Inheritance(ExtentState state, BlockSource origin, long firstBlock) {
        this.state = state;
        this.origin = origin;
        this.firstBlock = firstBlock;
        this.own = new OwnBlocks(state.label.extentBlocks());
    }

    /** Whether it waits for the members' lists. */
    boolean listing() {
        return !listed && !over;
    }

    /** Asks the members for their lists, and waits for those that will still be members. */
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

    /** The session with a mirror is over. */
    void lost(MirrorSession session) {
        asked.remove(session);
    }

    /** True if this was an answer; {@code lastSeq} is that of the newest change. */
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

    /** Whether it is known what is inherited, now that changes up to a seq are committed. */
    boolean known(long committed) {
        return over || (listed && committed >= countsFrom);
    }

    void committed(BlockRange range) {
        if (!over) {
            own.add(range);
        }
    }

    /** From now on what was never changed is zeros. */
    void over() {
        over = true;
        own.clear();
    }

    /** Whether a block has its content from the origin, as far as is known. */
    boolean inherited(long block) {
        return !over && !own.contains(block);
    }

    /** What a read that is sent now has from the origin, if anything. */
    Optional<InheritedRead> of(BlockRange range) {
        if (over || own.containsAll(range)) {
            return Optional.empty();
        }
        BitSet inherited = new BitSet(range.count());
        for (int i = 0; i < range.count(); i++) {
            if (!own.contains(range.first() + i)) {
                inherited.set(i);
            }
        }
        return Optional.of(new InheritedRead(range.count(), inherited));
    }

    /** Fetches it; {@code then} hears when it is there, or why it is not. */
    void fetch(PendingRead read, InheritedRead inherited, Reply<InheritedRead> then) {
        long first = firstBlock + read.range().first() + inherited.from();
        int count = inherited.to() - inherited.from();
        if (read.survey()) {
            origin.survey(
                    first, count, Reply.then(kinds -> then.done(inherited.with(kinds)), then));
        } else {
            origin.read(first, count, Reply.then(found -> then.done(inherited.with(found)), then));
        }
    }
}
