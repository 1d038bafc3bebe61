package io.ashlar.dataplane.coordinator;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.RunQuery;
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
 * Serves each linearizable read from a single in-sync mirror (protocol.md, guarantee P3 and
 * "Writes, reads and flushes"). A read is sent to the mirror once all earlier overlapping writes
 * have committed. The data is returned to the client only if three conditions hold:
 *
 * <ol>
 *   <li>The mirror that sent the data is in the in-sync set, and its session with the coordinator
 *       has not been replaced since the request was sent (hazard H9).
 *   <li>Every overlapping write that was issued while the read was in flight has committed (hazard
 *       H8).
 *   <li>After the data was read, the coordinator still holds a valid read lease from every mirror
 *       that must acknowledge writes. So no other coordinator can have written meanwhile (guarantee
 *       P2).
 * </ol>
 */
final class Reads {

    /**
     * The penalty, when a mirror is chosen, for one on which a read has timed out. It exceeds any
     * number of reads in flight.
     */
    private static final int LATE = 1 << 29;

    private final ExtentState state;
    private final Writes writes;
    private final Optional<Inheritance> inheritance;

    /** Reads in flight to a mirror, by request id. */
    private final Map<Long, PendingRead> sent = new HashMap<>();

    /** Reads in flight to the origin. */
    private final Set<PendingRead> inheriting = new HashSet<>();

    /** Reads that wait for a commit, a read lease or a usable mirror, in order. */
    private List<PendingRead> waiting = new ArrayList<>();

    /** Whether the coordinator has stepped down. */
    private boolean over;

    Reads(ExtentState state, Writes writes, Optional<Inheritance> inheritance) {
        this.state = state;
        this.writes = writes;
        this.inheritance = inheritance;
    }

    /** Stops answering reads. */
    void end() {
        over = true;
    }

    /** Reissues the reads that wait for the origin, which is closed and no longer needed. */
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
        read.earlierChanges(writes.arrivals());
        advance(read);
    }

    /** Resumes waiting reads after a commit, a read lease renewal or a session change. */
    void advance() {
        if (waiting.isEmpty()) {
            return;
        }
        List<PendingRead> again = waiting;
        waiting = new ArrayList<>();
        again.forEach(this::advance);
    }

    private void advance(PendingRead read) {
        if (!read.placed() && !writes.queued(read.range(), read.earlierChanges())) {
            // Order the read after all earlier changes, even those that were queued for a page
            // lock, because the read's data may be used in a read-modify-write. Later changes
            // in the queue are ignored, because continuous writes would starve the read.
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
     * Splits a read between the origin snapshot and a mirror. All earlier overlapping changes have
     * committed, so the current set of inherited blocks is correct for this read. A later change is
     * ordered after the read.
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

    /** Handles the origin's reply. */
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
            if (read.fetched() && !waiting.contains(read)) { // else a commit resumes it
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
                read.splitOrFail(Reads.this::submit, message); // the clone may not need the block
            } else {
                waiting.add(read); // retry until the origin is available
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
                read.splitOrFail(
                        this::submit,
                        "blocks "
                                + read.range()
                                + " of extent "
                                + state.extent()
                                + " fail verification on every in-sync mirror");
            } else {
                waiting.add(read); // until a member reconnects or is removed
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
                        ? new MirrorRequest.ListRuns(id, RunQuery.current(read.range()))
                        : new MirrorRequest.Read(id, read.range()));
    }

    /**
     * Chooses the local member, or else the one with the fewest reads in flight. Members with a
     * corrupt copy are excluded, and members with recent read timeouts or on a slow device come
     * last.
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
                                : session.slowForReads(now, state.timing) || state.isSlow(session)
                                        ? 1
                                        : 0;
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
            // Corrupted in transit, not on the device: read it elsewhere, but repair nothing.
            read.corruptAt(
                    session.mirror(),
                    new MirrorReply.Corrupt(reply.id(), new long[0], new long[0]));
        }
        arrived(read);
    }

    void received(MirrorSession session, MirrorReply.Runs reply) {
        PendingRead read = take(session, reply.id());
        if (read != null) {
            read.fetched(reply.runs());
            arrived(read);
        }
    }

    private void arrived(PendingRead read) {
        repair(read);
        read.waitsFor(writes.lastOverlap(read.range()));
        advance(read);
    }

    /** Returns true if the reply belongs to one of these reads. */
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
     * Sends good blocks to the mirrors whose copies were corrupt. A repair cannot overwrite a newer
     * write. If the write arrives first, the block no longer has the seq that the repair names, and
     * the mirror ignores the repair. Otherwise the write overwrites the repair. An inherited block
     * would then count as changed, so it is left to {@link VersionRepair}, to which the mirror
     * reports it.
     */
    private void repair(PendingRead read) {
        read.eachRepair((mirror, block, seq, payload) -> {
            MirrorSession session = state.session(mirror);
            if (session != null
                    && session.ready()
                    && inheritance.filter(from -> from.inherited(block)).isEmpty()) {
                state.repair(session, new MirrorRequest.Repair(block, seq, payload));
            }
        });
    }

    /** Reissues the reads of a session that has ended. */
    void lost(MirrorSession session) {
        reissue(read -> read.sentTo(session));
    }

    /**
     * Reissues reads whose mirror is silent, and reads that have timed out. The second case is
     * needed because a mirror still answers heartbeats while its disk hangs.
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

    /** Whether another member can serve the read and has not timed out on it yet. */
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
