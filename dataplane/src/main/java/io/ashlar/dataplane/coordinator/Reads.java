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

    private static final int MAX_REPAIRS = 64;

    /** More than any number of reads under way. */
    private static final int LATE = 1 << 29;

    private final ExtentState state;
    private final Writes writes;
    private final Optional<Inheritance> inheritance;

    /** Reads that a mirror is to answer, by request id. */
    private final Map<Long, PendingRead> sent = new HashMap<>();

    /** Blocks that are being read for a repair; at most {@link #MAX_REPAIRS}. */
    private final Set<Long> repairing = new HashSet<>();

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
    boolean inFlight() {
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
            if (readLeasesValid()) {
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
        Optional<InheritedRead> part = from.of(read.range());
        part.ifPresent(read::inherits);
        if (part.isEmpty() || !part.get().whole()) {
            send(read);
        }
        part.filter(inherited -> !read.isSuperseded(inherited)) // else it waits for a mirror
                .ifPresent(inherited -> {
                    inheriting.add(read);
                    from.fetch(read, inherited, new OriginReply(read, inherited));
                });
    }

    /** The answer of the origin. */
    private final class OriginReply implements Reply<InheritedRead> {

        private final PendingRead read;
        private final InheritedRead part;

        OriginReply(PendingRead read, InheritedRead part) {
            this.read = read;
            this.part = part;
        }

        @Override
        public void done(InheritedRead arrived) {
            if (over || read.isSuperseded(part)) {
                return;
            }
            inheriting.remove(read);
            if (read.fetched() && !waiting.contains(read)) { // else it goes on with a commit
                advance(read);
            }
        }

        @Override
        public void failed(ErrorCode code, String message) {
            if (over || read.isSuperseded(part)) {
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
            read.session().readEnded();
        }
        read.unsent();
    }

    boolean readLeasesValid() {
        long now = state.now();
        for (MirrorSession session : state.required()) {
            if (!session.readLeaseValid(now)) {
                return false;
            }
        }
        return true;
    }

    private void send(PendingRead read) {
        Optional<MirrorSession> source = source(read);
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
        MirrorSession session = source.get();
        long id = state.nextRequest();
        read.sentTo(session, state.now());
        session.readSent();
        sent.put(id, read);
        state.send(
                session,
                read.survey()
                        ? new MirrorRequest.Survey(id, read.range())
                        : new MirrorRequest.Read(id, read.range()));
    }

    /**
     * The local member, else the one with the fewest reads under way; none known to be bad, and one
     * whose disk takes too long for its reads only if there is no other.
     */
    private Optional<MirrorSession> source(PendingRead read) {
        long now = state.now();
        MirrorSession best = null;
        int cost = Integer.MAX_VALUE;
        for (MirrorSession session : state.sessions()) {
            if (canSupply(session, read)) {
                int late =
                        read.wasLateAt(session)
                                ? 2
                                : session.slowForReads(now, state.timing) ? 1 : 0;
                int here = late * LATE + (session.local() ? 0 : 1 + session.reading());
                if (here < cost) {
                    best = session;
                    cost = here;
                }
            }
        }
        return Optional.ofNullable(best);
    }

    private boolean canSupply(MirrorSession session, PendingRead read) {
        return state.canServeReads(session) && !read.avoids(session.mirror());
    }

    void received(MirrorSession session, MirrorReply.Blocks reply) {
        PendingRead read = take(session, reply.id());
        if (read == null) {
            return;
        }
        int corrupt = reply.payload().firstCorrupt();
        if (corrupt < 0) {
            read.fetched(reply.payload());
        } else {
            // Damaged on its way, not on its device: nothing to repair, but read it elsewhere.
            read.corruptAt(
                    session.mirror(),
                    new MirrorReply.Corrupt(reply.id(), new long[0], new long[0]));
        }
        arrived(read);
    }

    void received(MirrorSession session, MirrorReply.Kinds reply) {
        PendingRead read = take(session, reply.id());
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
    boolean received(MirrorSession session, MirrorReply.Corrupt reply) {
        PendingRead read = take(session, reply.id());
        if (read == null) {
            return false;
        }
        read.corruptAt(session.mirror(), reply);
        read.waitsFor(writes.lastOverlap(read.range()));
        advance(read);
        return true;
    }

    private @Nullable PendingRead take(MirrorSession session, long id) {
        PendingRead read = sent.remove(id);
        if (read != null) {
            session.readEnded();
            if (!state.member(session)) {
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
            MirrorSession session = state.session(mirror);
            if (session != null
                    && session.ready()
                    && inheritance.filter(from -> from.inherited(block)).isEmpty()) {
                state.send(session, new MirrorRequest.Repair(block, seq, payload));
                state.port.noted(new Note.BlockRepaired(state.extent(), mirror, block));
            }
        });
    }

    /**
     * Blocks of a member that its scrub found bad: each is read elsewhere like a client's, which
     * repairs it. Those beyond the bound are found again.
     */
    void repairBlocks(MirrorSession session, MirrorReply.Corrupt found) {
        for (int i = 0; i < found.bad().length && repairing.size() < MAX_REPAIRS; i++) {
            long block = found.bad()[i];
            if (repairing.add(block)) {
                PendingRead read =
                        PendingRead.ofBlocks(new BlockRange(block, 1), new RepairReply(block));
                read.corruptAt(
                        session.mirror(),
                        new MirrorReply.Corrupt(
                                found.id(), new long[] {block}, new long[] {found.seqs()[i]}));
                submit(read);
            }
        }
    }

    /** Nobody waits for the data; a block that is bad everywhere stays so, and is found again. */
    private final class RepairReply implements Reply<Payload> {

        private final long block;

        RepairReply(long block) {
            this.block = block;
        }

        @Override
        public void done(Payload payload) {
            repairing.remove(block);
        }

        @Override
        public void failed(ErrorCode code, String message) {
            repairing.remove(block);
        }
    }

    /** The session with {@code session} is over: its reads go elsewhere. */
    void lost(MirrorSession session) {
        reissue(read -> read.sentTo(session));
    }

    /**
     * Reads at mirrors that have gone silent go elsewhere, and so do those for which a disk takes
     * too long: a mirror answers for itself while its disk hangs.
     */
    void tick() {
        long now = state.now();
        long limit = state.timing.stallLimit();
        reissue(read -> read.session().silentFor(now) > limit && source(read).isPresent());
        reissue(read -> {
            long waited = now - read.sentAt();
            if (waited > state.timing.slowLimit()) {
                read.forgetLate();
            }
            boolean late = waited > state.timing.term() && hasOther(read);
            if (late) {
                read.late();
                read.session().readTimedOut(now);
            }
            return late;
        });
    }

    /** Whether a member could supply it that was not asked for it in vain yet. */
    private boolean hasOther(PendingRead read) {
        for (MirrorSession session : state.sessions()) {
            if (session != read.session() && !read.wasLateAt(session) && canSupply(session, read)) {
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
            read.session().readEnded();
            read.unsent();
            advance(read);
        }
    }
}
