package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.List;
import java.util.Optional;

/**
 * Makes a mirror whole with which an extent goes on by an operator's override (P6). What a resync
 * had not brought it yet is old, and from now on it is what the extent holds: 1. each such block is
 * copied onto itself, with the next seq, so that it counts as changed to every other mirror, for
 * those may hold something newer under a lower one; the copy also ends its being stale; 2. all is
 * made durable. Only then the activation may be proposed. A crash on the way leaves the rest stale
 * for the next takeover, which gives it the same seq.
 *
 * <p>A block that cannot be read cannot be copied, and keeps its old seq; so does one that a clone
 * has from its origin, for with a seq it would be the clone's own ({@link #complete}). After a
 * crash nothing tells which ones these were: a clone is never complete.
 */
final class ForcedPromotion {

    private final ExtentState state;
    private final MirrorSession member;
    private final Position end;
    private final BlockSet stale;
    private long request;
    private boolean durable;
    private boolean complete;

    /**
     * Of a mirror that answered a fence.
     *
     * @param end of the extent's own history: no mirror has a change behind it
     */
    ForcedPromotion(ExtentState state, MirrorSession member, Position end) {
        this.state = state;
        this.member = member;
        this.end = end;
        this.stale = new BlockSet(member.stale());
        this.complete = !state.inherits();
    }

    void begin() {
        state.port.noted(new Note.MirrorAdopted(state.extent(), member.mirror(), stale.size()));
        if (state.snapshots() && !stale.isEmpty()) {
            // What they see of its stale blocks nobody has: they end in this extent.
            request = state.nextRequest();
            state.send(
                    member,
                    new MirrorRequest.StartResync(
                            request, end, new BlockSet(stale), Optional.of(List.of())));
        } else {
            next();
        }
    }

    boolean done() {
        return durable;
    }

    /** Whether every stale block counts as changed now. */
    boolean complete() {
        return complete;
    }

    private void next() {
        request = state.nextRequest();
        if (stale.isEmpty()) {
            state.send(member, new MirrorRequest.Flush(request, end.seq()));
        } else {
            int page = stale.pages().getFirst();
            state.send(member, new MirrorRequest.ReadImage(request, page, stale.mask(page)));
        }
    }

    void received(MirrorReply reply) {
        if (reply instanceof MirrorReply.Image read && read.id() == request) {
            copy(read.image());
        } else if (reply instanceof MirrorReply.Copied copied && copied.id() == request) {
            next();
        } else if (reply instanceof MirrorReply.Corrupt corrupt && corrupt.id() == request) {
            leaveOut(corrupt.bad());
        } else if (reply instanceof MirrorReply.Flushed flushed && flushed.id() == request) {
            durable = true;
        }
    }

    private void copy(PageImage image) {
        long[] seqs = image.seqs().clone();
        for (int i = 0; i < seqs.length; i++) {
            boolean inherited = seqs[i] == 0 && state.inherits();
            seqs[i] = inherited ? 0 : end.seq() + 1;
        }
        PageImage renewed =
                new PageImage(image.page(), image.indexes(), seqs, image.kinds(), image.data());
        stale.removePage(image.page(), image.mask());
        request = state.nextRequest();
        state.send(member, new MirrorRequest.CopyPage(request, renewed));
    }

    /** Nobody else has what cannot be read here: it stays so, and reads of it fail. */
    private void leaveOut(long[] bad) {
        complete = false;
        for (long block : bad) {
            stale.remove(new BlockRange(block, 1));
            state.port.noted(new Note.BlockUnreadable(state.extent(), block));
        }
        next();
    }
}
