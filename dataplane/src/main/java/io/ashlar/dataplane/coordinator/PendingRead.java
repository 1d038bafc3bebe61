package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read or block status query in progress. It records the mirror to which the request was sent,
 * the result so far, and the sequence number of the write that the read is waiting for.
 */
final class PendingRead {

    /** Called for every corrupt block for which a good copy was found. */
    interface RepairVisitor {
        void repair(MirrorId mirror, long block, long seq, Payload payload);
    }

    private record Bad(MirrorId mirror, MirrorReply.Corrupt reply) {}

    private final BlockRange range;
    private final @Nullable Reply<Payload> blocksReply;
    private final @Nullable Reply<BlockRuns> kindsReply;
    private final List<Bad> bad = new ArrayList<>();
    private final List<MirrorSession> late = new ArrayList<>();
    private @Nullable MirrorSession session;
    private long sentAt;
    private @Nullable Payload blocks;
    private @Nullable BlockRuns kinds;
    private @Nullable InheritedRead inherited;
    private long earlierChanges;
    private long waitsFor;
    private boolean placed;
    private boolean ownOnly;
    private boolean background;

    private PendingRead(
            BlockRange range, @Nullable Reply<Payload> blocks, @Nullable Reply<BlockRuns> kinds) {
        this.range = range;
        this.blocksReply = blocks;
        this.kindsReply = kinds;
    }

    static PendingRead ofBlocks(BlockRange range, Reply<Payload> reply) {
        return new PendingRead(range, reply, null);
    }

    /** Creates a read for the copy of the origin. */
    static PendingRead inBackground(BlockRange range, Reply<Payload> reply) {
        PendingRead read = ofBlocks(range, reply);
        read.background = true;
        return read;
    }

    boolean background() {
        return background;
    }

    static PendingRead ofKinds(BlockRange range, Reply<BlockRuns> reply) {
        return new PendingRead(range, null, reply);
    }

    /** Creates a block status query of the mirrors alone, which ignores the origin. */
    static PendingRead ofOwnKinds(BlockRange range, Reply<BlockRuns> reply) {
        PendingRead read = ofKinds(range, reply);
        read.ownOnly = true;
        return read;
    }

    boolean ownOnly() {
        return ownOnly;
    }

    BlockRange range() {
        return range;
    }

    boolean survey() {
        return kindsReply != null;
    }

    /** The number of changes that arrived before this read. */
    long earlierChanges() {
        return earlierChanges;
    }

    void earlierChanges(long count) {
        earlierChanges = count;
    }

    /** Orders the read after the change with this seq. */
    void place(long behindSeq) {
        placed = true;
        waitsFor(behindSeq);
    }

    boolean placed() {
        return placed;
    }

    /** The seq that must commit before the read can proceed. */
    long waitsFor() {
        return waitsFor;
    }

    void waitsFor(long seq) {
        waitsFor = Math.max(waitsFor, seq);
    }

    void sentTo(MirrorSession source, long now) {
        session = source;
        sentAt = now;
    }

    boolean sentTo(MirrorSession other) {
        return session == other;
    }

    MirrorSession session() {
        return Optional.ofNullable(session).orElseThrow();
    }

    /** When it was sent to its current mirror. */
    long sentAt() {
        return sentAt;
    }

    /** Records a timeout on the current mirror, which is then retried only as a last resort. */
    void late() {
        late.add(session());
    }

    /** Forgets earlier timeouts: the current mirror hangs, and the others may have recovered. */
    void forgetLate() {
        late.clear();
    }

    boolean wasLateAt(MirrorSession source) {
        return late.contains(source);
    }

    void unsent() {
        session = null;
        blocks = null;
        kinds = null;
        inherited = null;
    }

    /** Sets the part of the read that is served from the origin. */
    void inherits(InheritedRead part) {
        inherited = part;
    }

    /** Whether the read has been reissued since this inherited part was set. */
    boolean isSuperseded(InheritedRead part) {
        return inherited != part;
    }

    /** Whether only the inherited part is missing. */
    boolean awaitsOrigin() {
        return inherited != null && !inherited.arrived() && ownFetched();
    }

    /** Whether the mirrors' part has arrived, or is empty. */
    private boolean ownFetched() {
        return blocks != null || kinds != null || (inherited != null && inherited.whole());
    }

    void fetched(Payload payload) {
        blocks = payload;
    }

    void fetched(BlockRuns found) {
        kinds = found;
    }

    boolean fetched() {
        return ownFetched() && (inherited == null || inherited.arrived());
    }

    void corruptAt(MirrorId mirror, MirrorReply.Corrupt reply) {
        bad.add(new Bad(mirror, reply));
        unsent();
    }

    boolean avoids(MirrorId mirror) {
        return bad.stream().anyMatch(b -> b.mirror().equals(mirror));
    }

    boolean triedAll(Collection<MirrorId> members) {
        return members.stream().allMatch(this::avoids);
    }

    void eachRepair(RepairVisitor visitor) {
        Payload good = blocks;
        if (good == null) {
            return;
        }
        for (Bad entry : bad) {
            for (int i = 0; i < entry.reply().bad().length; i++) {
                long block = entry.reply().bad()[i];
                int index = (int) (block - range.first());
                visitor.repair(
                        entry.mirror(), block, entry.reply().seqs()[i], good.slice(index, 1));
            }
        }
        bad.clear();
    }

    void finish() {
        if (blocksReply != null) {
            Payload own = blocks;
            blocksReply.done(inherited == null ? Objects.requireNonNull(own) : inherited.over(own));
        } else if (kindsReply != null) {
            BlockRuns own = kinds;
            kindsReply.done(inherited == null ? Objects.requireNonNull(own) : inherited.over(own));
        }
    }

    /** Replaces a read that met damage by reads of its halves. Fails it if it cannot be split. */
    void splitOrFail(Consumer<PendingRead> submit, String message) {
        if (blocksReply != null && range.count() > 1) {
            ScatterGather.inHalves(
                    range,
                    (half, reply) ->
                            submit.accept(
                                    background ? inBackground(half, reply) : ofBlocks(half, reply)),
                    blocksReply);
        } else if (blocksReply != null) {
            blocksReply.failed(ErrorCode.CORRUPT, message);
        } else if (kindsReply != null) {
            kindsReply.failed(ErrorCode.CORRUPT, message);
        }
    }
}
