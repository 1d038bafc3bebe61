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
 * Turns an out-of-date mirror into the extent's authoritative copy, after an operator has chosen it
 * with an override (protocol.md, P6). The mirror's stale blocks become the extent's content.
 *
 * <ol>
 *   <li>Each stale block is rewritten with its own data under the next sequence number (seq). This
 *       clears its stale mark. It also makes other mirrors resync the block, although they may hold
 *       newer data under a lower seq.
 *   <li>The mirror is flushed. Only then may the extent's activation be proposed.
 * </ol>
 *
 * <p>After a crash, the next takeover finds the remaining blocks still stale, and gives them the
 * same seq.
 *
 * <p>Two kinds of blocks keep their old seq: unreadable blocks, and blocks that a clone inherits,
 * because a new seq would end their inheritance. After a crash the inherited blocks cannot be
 * identified, so the promotion of a clone never counts as {@link #complete}.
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
     * Prepares the promotion of a mirror that has answered a fence.
     *
     * @param end the last position of the extent's history; no kept mirror has a later change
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
            // No mirror has the snapshots' versions of the stale blocks, so drop the snapshots
            // here.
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

    /** Whether every stale block has received a new seq, so that other mirrors will resync it. */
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

    /** Skips unreadable blocks. No other copy exists, so reads of them will fail. */
    private void leaveOut(long[] bad) {
        complete = false;
        for (long block : bad) {
            stale.remove(new BlockRange(block, 1));
            state.port.noted(new Note.BlockUnreadable(state.extent(), block));
        }
        next();
    }
}
