package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads all versions of some blocks of one page from one mirror, and then its snapshot points. That
 * can take several requests, because an image has a limited size, and a block whose current version
 * is corrupt fails the whole request.
 */
final class HistoryQuery {

    private final ExtentState state;
    private final MirrorSession session;
    private final boolean member;
    private final int page;
    private final BlockSet left;
    private final Map<Long, BlockHistory> histories = new HashMap<>();

    /** The seq of each corrupt current version, by block. */
    private final Map<Long, Long> corrupt = new HashMap<>();

    private List<Cut> cuts = List.of();

    /** The id of the request in flight; 0 once the query is done. */
    private long request;

    /** Sends the first request. */
    HistoryQuery(ExtentState state, MirrorSession session, int page, BlockSet blocks) {
        this.state = state;
        this.session = session;
        this.member = state.member(session);
        this.page = page;
        this.left = new BlockSet(blocks);
        next();
    }

    MirrorSession session() {
        return session;
    }

    /** Whether the mirror was in sync when it was asked. Otherwise it is a resync target. */
    boolean member() {
        return member;
    }

    boolean done() {
        return request == 0;
    }

    Optional<BlockHistory> history(long block) {
        return Optional.ofNullable(histories.get(block));
    }

    /** The seq of the block's current version, if that is corrupt. */
    Optional<Long> corruptSeq(long block) {
        return Optional.ofNullable(corrupt.get(block));
    }

    /** Whether this mirror's histories have the versions for all snapshots of the other (H26). */
    boolean hasSnapshotsOf(HistoryQuery other) {
        return cuts.containsAll(other.cuts);
    }

    /** Returns true if the reply belongs to this query. */
    boolean received(MirrorReply reply) {
        if (done()) {
            return false;
        }
        if (reply instanceof MirrorReply.Image(long id, PageImage image) && id == request) {
            left.removePage(page, image.mask());
            if (image.data().firstCorrupt() < 0) { // else it was corrupted in transit
                BlockHistory.of(image).forEach(history -> histories.put(history.block(), history));
            }
            next();
        } else if (reply instanceof MirrorReply.Corrupt found && found.id() == request) {
            for (int i = 0; i < found.bad().length; i++) {
                corrupt.put(found.bad()[i], found.seqs()[i]);
                left.remove(new BlockRange(found.bad()[i], 1));
            }
            next();
        } else if (reply instanceof MirrorReply.Cuts listed && listed.id() == request) {
            cuts = listed.cuts();
            request = 0;
        } else {
            return false;
        }
        return true;
    }

    private void next() {
        if (!left.isEmpty()) {
            request = state.nextRequest();
            state.send(session, new MirrorRequest.ReadImage(request, page, left.mask(page)));
        } else if (state.snapshots()) {
            request = state.nextRequest();
            state.send(session, new MirrorRequest.ListCuts(request));
        } else {
            request = 0;
        }
    }
}
