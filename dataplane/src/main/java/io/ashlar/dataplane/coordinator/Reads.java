package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads from one in-sync mirror, so that what is answered is linearizable (P3). A read is sent when
 * no open write overlaps it; when its data is back it is answered only if the same session with a
 * member supplied it (H9), every overlapping write that got its seq meanwhile has committed (H8),
 * and every required mirror's promise holds now, after the data was read (P2, protocol.md, "Writes,
 * reads and flushes").
 */
final class Reads {

    private static final int MAX_MENDING = 64;

    /** More than any number of reads under way. */
    private static final int LATE = 1 << 29;

    private final ExtentState state;
    private final Writes writes;
    private final Optional<Inheritance> inheritance;

    /** Reads that a mirror is to answer, by request id. */
    private final Map<Long, PendingRead> sent = new HashMap<>();

    /** Blocks that are being read for a repair; at most {@link #MAX_MENDING}. */
    private final Set<Long> mending = new HashSet<>();

    /** Reads that the origin is to answer. */
    private final Set<PendingRead> inheriting = new HashSet<>();

    /** Reads that wait for a commit, a promise or a source, in order. */
    private List<PendingRead> waiting = new ArrayList<>();

    /** Whether the coordinator has stepped down. */
    private boolean over;

    Reads(ExtentState state, Writes writes, Optional<Inheritance> inheritance) {
        this.state = state;
        this.writes = writes;
        this.inheritance = inheritance;
    }

    /** Nothing is answered any more. */
    void end() {
        over = true;
    }

    /** The origin answers no more, and is not needed: what it was asked for is read anew. */
    void standAlone() {
        for (PendingRead read : inheriting) {
            recall(read);
            if (!waiting.contains(read)) {
                waiting.add(read);
            }
        }
        inheriting.clear();
        advance();
    }

    /** Whether any read is unanswered. */
    boolean underWay() {
        return !sent.isEmpty() || !waiting.isEmpty() || !inheriting.isEmpty();
    }

    void submit(PendingRead read) {
        advance(read);
    }

    /** A commit, a promise, a session: whatever may let a waiting read go on. */
    void advance() {
        if (waiting.isEmpty()) {
            return;
        }
        List<PendingRead> again = waiting;
        waiting = new ArrayList<>();
        again.forEach(this::advance);
    }

    private void advance(PendingRead read) {
        if (!read.placed() && !writes.queued(read.range())) {
            // Changes that were asked for before this read come before it, even those that had to
            // wait for a page: what is read may be on its way into a read-modify-write.
            read.place(writes.lastOverlap(read.range()));
        }
        if (!read.placed() || read.waitsFor() > writes.committed()) {
            waiting.add(read);
        } else if (read.fetched()) {
            if (promisesHold()) {
                read.finish();
            } else {
                waiting.add(read);
            }
        } else if (!read.awaitsOrigin()) {
            inheritance
                    .filter(_ -> !read.ownOnly())
                    .ifPresentOrElse(from -> inherit(from, read), () -> send(read));
        }
    }

    /**
     * No overlapping change is open that was there before the read: what is inherited now is what
     * it finds, and if a change comes now, the read may be the first.
     */
    private void inherit(Inheritance from, PendingRead read) {
        if (!from.known(writes.committed())) {
            waiting.add(read);
            return;
        }
        inheriting.remove(read);
        Optional<Bequest> part = from.of(read.range());
        part.ifPresent(read::inherits);
        if (part.isEmpty() || !part.get().whole()) {
            send(read);
        }
        part.filter(bequest -> !read.inheritsNot(bequest)) // else it waits for a mirror
                .ifPresent(bequest -> {
                    inheriting.add(read);
                    from.fetch(read, bequest, new Inherited(read, bequest));
                });
    }

    /** The answer of the origin. */
    private final class Inherited implements Reply<Bequest> {

        private final PendingRead read;
        private final Bequest part;

        Inherited(PendingRead read, Bequest part) {
            this.read = read;
            this.part = part;
        }

        @Override
        public void done(Bequest arrived) {
            if (over || read.inheritsNot(part)) {
                return;
            }
            inheriting.remove(read);
            if (read.fetched() && !waiting.contains(read)) { // else it goes on with a commit
                advance(read);
            }
        }

        @Override
        public void failed(ErrorCode code, String message) {
            if (over || read.inheritsNot(part)) {
                return;
            }
            inheriting.remove(read);
            recall(read);
            waiting.remove(read);
            if (code == ErrorCode.CORRUPT) {
                read.fail(code, message);
            } else {
                waiting.add(read); // whoever has it will be back
            }
        }
    }

    private void recall(PendingRead read) {
        if (sent.values().remove(read)) {
            read.peer().readEnded();
        }
        read.unsent();
    }

    boolean promisesHold() {
        long now = state.now();
        for (Peer peer : state.required()) {
            if (!peer.promiseHolds(now)) {
                return false;
            }
        }
        return true;
    }

    private void send(PendingRead read) {
        Optional<Peer> source = source(read);
        if (source.isEmpty()) {
            read.unsent();
            if (read.triedAll(state.row().inSync())) {
                read.fail(
                        ErrorCode.CORRUPT,
                        "blocks "
                                + read.range()
                                + " of extent "
                                + state.extent()
                                + " fail verification on every in-sync mirror");
            } else {
                waiting.add(read); // a member's session will come back, or the member will leave
            }
            return;
        }
        Peer peer = source.get();
        long id = state.nextRequest();
        read.sentTo(peer, state.now());
        peer.readSent();
        sent.put(id, read);
        state.send(
                peer,
                read.survey()
                        ? new MirrorRequest.Survey(id, read.range())
                        : new MirrorRequest.Read(id, read.range()));
    }

    /**
     * The local member, else the one with the fewest reads under way; none known to be bad, and one
     * whose disk takes too long for its reads only if there is no other.
     */
    private Optional<Peer> source(PendingRead read) {
        long now = state.now();
        Peer best = null;
        int cost = Integer.MAX_VALUE;
        for (Peer peer : state.peers()) {
            if (canSupply(peer, read)) {
                int late = read.wasLateAt(peer) ? 2 : peer.dawdles(now, state.timing) ? 1 : 0;
                int here = late * LATE + (peer.local() ? 0 : 1 + peer.reading());
                if (here < cost) {
                    best = peer;
                    cost = here;
                }
            }
        }
        return Optional.ofNullable(best);
    }

    private boolean canSupply(Peer peer, PendingRead read) {
        return state.supplies(peer) && !read.avoids(peer.mirror());
    }

    void received(Peer peer, MirrorReply.Blocks reply) {
        PendingRead read = take(peer, reply.id());
        if (read == null) {
            return;
        }
        int corrupt = reply.payload().firstCorrupt();
        if (corrupt < 0) {
            read.fetched(reply.payload());
        } else {
            // Damaged on its way, not on its device: nothing to repair, but read it elsewhere.
            read.corruptAt(
                    peer.mirror(), new MirrorReply.Corrupt(reply.id(), new long[0], new long[0]));
        }
        arrived(read);
    }

    void received(Peer peer, MirrorReply.Kinds reply) {
        PendingRead read = take(peer, reply.id());
        if (read != null) {
            read.fetched(reply.kinds());
            arrived(read);
        }
    }

    private void arrived(PendingRead read) {
        repair(read);
        read.waitsFor(writes.lastOverlap(read.range()));
        advance(read);
    }

    /** True if the reply was to a read of a client. */
    boolean received(Peer peer, MirrorReply.Corrupt reply) {
        PendingRead read = take(peer, reply.id());
        if (read == null) {
            return false;
        }
        read.corruptAt(peer.mirror(), reply);
        read.waitsFor(writes.lastOverlap(read.range()));
        advance(read);
        return true;
    }

    private @Nullable PendingRead take(Peer peer, long id) {
        PendingRead read = sent.remove(id);
        if (read != null) {
            peer.readEnded();
            if (!state.member(peer)) {
                read.unsent();
                advance(read);
                return null;
            }
        }
        return read;
    }

    /**
     * Sends good blocks to the mirrors whose copies were bad. They travel on the ordered stream: a
     * newer write either precedes them, and the mirror no longer holds the named seq, or follows.
     * Inherited blocks stay as they are: with content of their own they would count as changed.
     */
    private void repair(PendingRead read) {
        read.eachRepair((mirror, block, seq, payload) -> {
            Peer peer = state.peer(mirror);
            if (peer != null
                    && peer.ready()
                    && inheritance.filter(from -> from.inherited(block)).isEmpty()) {
                state.send(peer, new MirrorRequest.Repair(block, seq, payload));
                state.port.noted(new Note.BlockRepaired(state.extent(), mirror, block));
            }
        });
    }

    /**
     * Blocks of a member that its scrub found bad: each is read elsewhere like a client's, which
     * repairs it. Those beyond the bound are found again.
     */
    void mend(Peer peer, MirrorReply.Corrupt found) {
        for (int i = 0; i < found.bad().length && mending.size() < MAX_MENDING; i++) {
            long block = found.bad()[i];
            if (mending.add(block)) {
                PendingRead read =
                        PendingRead.ofBlocks(new BlockRange(block, 1), new Mended(block));
                read.corruptAt(
                        peer.mirror(),
                        new MirrorReply.Corrupt(
                                found.id(), new long[] {block}, new long[] {found.seqs()[i]}));
                submit(read);
            }
        }
    }

    /** Nobody waits for the data; a block that is bad everywhere stays so, and is found again. */
    private final class Mended implements Reply<Payload> {

        private final long block;

        Mended(long block) {
            this.block = block;
        }

        @Override
        public void done(Payload payload) {
            mending.remove(block);
        }

        @Override
        public void failed(ErrorCode code, String message) {
            mending.remove(block);
        }
    }

    /** The session with {@code peer} is over: its reads go elsewhere. */
    void lost(Peer peer) {
        reissue(read -> read.sentTo(peer));
    }

    /**
     * Reads at mirrors that have gone silent go elsewhere, and so do those for which a disk takes
     * too long: a mirror answers for itself while its disk hangs.
     */
    void tick() {
        long now = state.now();
        long limit = state.timing.stallLimit();
        reissue(read -> read.peer().silentFor(now) > limit && source(read).isPresent());
        reissue(read -> {
            long waited = now - read.sentAt();
            if (waited > state.timing.slowLimit()) {
                read.forgetLate();
            }
            boolean late = waited > state.timing.term() && hasOther(read);
            if (late) {
                read.late();
                read.peer().dawdled(now);
            }
            return late;
        });
    }

    /** Whether a member could supply it that was not asked for it in vain yet. */
    private boolean hasOther(PendingRead read) {
        for (Peer peer : state.peers()) {
            if (peer != read.peer() && !read.wasLateAt(peer) && canSupply(peer, read)) {
                return true;
            }
        }
        return false;
    }

    private void reissue(Predicate<PendingRead> which) {
        List<PendingRead> again = new ArrayList<>();
        sent.values()
                .removeIf(read -> {
                    boolean moved = which.test(read);
                    if (moved) {
                        again.add(read);
                    }
                    return moved;
                });
        for (PendingRead read : again) {
            read.peer().readEnded();
            read.unsent();
            advance(read);
        }
    }
}
