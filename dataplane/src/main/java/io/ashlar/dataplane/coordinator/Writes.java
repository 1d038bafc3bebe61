package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Gives changes their seq, sends them to every required mirror and every resync target, and commits
 * them in order once every required mirror has them (P1). A change queues before it has a seq while
 * its page is being copied, while it is unknown whether there is room for it, and while several
 * volumes wait to be cut at one instant.
 */
final class Writes {

    /** A change that waits, without a seq. */
    private record Queued(Change change, Reply<Done> reply) {}

    /** A lock of a page, and what is to be done once no write to it is open. */
    private record PageLock(Optional<Runnable> quiet) {

        static final PageLock GRANTED = new PageLock(Optional.empty());
    }

    /** Told of every change as it gets its seq, and before it is acknowledged. */
    interface Listener {
        void sequenced(JournalRecord.Write record);

        void committed(JournalRecord.Write record);
    }

    private final ExtentState state;
    private final Listener listener;

    /** Changes with a seq above {@link #committed}, in order and without a gap. */
    private final ArrayDeque<UncommittedWrite> open = new ArrayDeque<>();

    /** Pages that a resync copies, or waits to. */
    private final Map<Integer, PageLock> locks = new HashMap<>();

    /** Resync targets that have been sent every change since their start. */
    private final Set<MirrorSession> receiving = new HashSet<>();

    /** Changes without a seq, in the order in which they came. */
    private List<Queued> queued = new ArrayList<>();

    /** Whether one of them waits for news of a device's room. */
    private boolean awaitsSpace;

    /** Whether all changes queue, for a snapshot of several volumes. */
    private boolean holds;

    private long firstSeq = 1;

    /** Of the next change; none is given twice in an epoch. */
    private long nextSeq = 1;

    /** Every change up to this seq is on every required mirror, and answered. */
    private long committed;

    Writes(ExtentState state, Listener listener) {
        this.state = state;
        this.listener = listener;
    }

    /** The epoch's first seq is fixed. */
    void begin(long firstSeq) {
        this.firstSeq = firstSeq;
        nextSeq = firstSeq;
        committed = firstSeq - 1;
    }

    /** Of the first change under this epoch. */
    long firstSeq() {
        return firstSeq;
    }

    long lastSeq() {
        return nextSeq - 1;
    }

    /** Every change up to this seq is on every required mirror. */
    long committed() {
        return committed;
    }

    /** Whether any change is unanswered. */
    boolean inFlight() {
        return !open.isEmpty() || !queued.isEmpty();
    }

    Iterable<UncommittedWrite> open() {
        return open;
    }

    void submit(Change change, Reply<Done> reply) {
        Queued asked = new Queued(change, reply);
        if (!place(asked)) {
            refuse(asked);
        }
    }

    /**
     * Takes a snapshot: it comes behind what has a seq, and before all else. Unlike other changes
     * it waits for no page, so that a volume's extents are cut at one moment; what a page being
     * copied holds is the same before and after it.
     */
    Position snapshot(SnapshotId id, Reply<Done> reply) {
        Position at = new Position(state.epoch, nextSeq);
        sequence(new Change.Snapshot(id), reply);
        return at;
    }

    /** Gives a change its seq, or has it wait; false if there is no room for it (P8). */
    private boolean place(Queued asked) {
        Change change = asked.change();
        if (mustQueue(change)) {
            queued.add(asked);
            return true;
        }
        SpaceCheck.Verdict space = SpaceCheck.verdict(state.required(), SpaceCheck.cost(change));
        switch (space) {
            case FITS -> sequence(change, asked.reply());
            case UNKNOWN -> {
                awaitsSpace = true;
                queued.add(asked);
            }
            case FULL -> {}
        }
        return space != SpaceCheck.Verdict.FULL;
    }

    private void refuse(Queued asked) {
        asked.reply()
                .failed(ErrorCode.NO_SPACE, "a device of extent " + state.extent() + " is full");
    }

    private boolean mustQueue(Change change) {
        if (holds) {
            return true;
        }
        if (locks.isEmpty() && queued.isEmpty()) {
            return false;
        }
        // Data queues behind a write that waits for room: smaller writes would starve it.
        return (awaitsSpace && change instanceof Change.Data)
                || locked(change.range())
                || queued(change.range());
    }

    /** Has all changes wait that come now, or lets them go. */
    void hold(boolean on) {
        holds = on;
        if (!on) {
            resume();
        }
    }

    /** Takes up what waits, in order, as far as it can go on. */
    private void resume() {
        List<Queued> again = queued;
        queued = new ArrayList<>();
        awaitsSpace = false;
        List<Queued> refused = new ArrayList<>();
        for (Queued asked : again) {
            if (!place(asked)) {
                refused.add(asked);
            }
        }
        refused.forEach(this::refuse); // only now: who hears of it may ask for something new
    }

    private boolean locked(BlockRange range) {
        int last = (int) ((range.end() - 1) / Blocks.PER_PAGE);
        for (int page = (int) (range.first() / Blocks.PER_PAGE); page <= last; page++) {
            if (locks.containsKey(page)) {
                return true;
            }
        }
        return false;
    }

    private void sequence(Change change, Reply<Done> reply) {
        JournalRecord.Write record =
                new JournalRecord.Write(new Position(state.epoch, nextSeq++), change, committed);
        open.add(new UncommittedWrite(record, state.now(), reply));
        MirrorRequest.Write write = new MirrorRequest.Write(record);
        long cost = SpaceCheck.cost(change);
        for (MirrorSession session : state.sessions()) {
            if (admit(session, cost)) {
                session.setBytesInFlight(session.bytesInFlight() + cost);
                if (session.ready()) {
                    state.send(session, write);
                }
            }
        }
        listener.sequenced(record);
    }

    /**
     * A mirror that is not required receives changes only while its resync says so, and its device
     * has room: what another mirror's clients write is no reason to fill it to the brim.
     */
    private boolean admit(MirrorSession session, long cost) {
        if (state.required(session)) {
            return true;
        }
        if (receiving.contains(session) && !SpaceCheck.fits(session, cost)) {
            receiving.remove(session);
        }
        return receiving.contains(session);
    }

    /** Whether a resync target gets all changes: not if one found no room. */
    boolean receives(MirrorSession target) {
        return receiving.contains(target);
    }

    void startSending(MirrorSession target) {
        receiving.add(target);
    }

    void stopSending(MirrorSession target) {
        receiving.remove(target);
    }

    /** A mirror has told its room anew: counts what is on its way there, if that matters. */
    void count(MirrorSession session) {
        long bytesInFlight = 0;
        if (SpaceCheck.lowOnSpace(session)) {
            for (UncommittedWrite write : open) {
                bytesInFlight +=
                        write.seq() > session.acked()
                                ? SpaceCheck.cost(write.record().change())
                                : 0;
            }
        }
        session.setBytesInFlight(bytesInFlight);
    }

    /** Sends a member whose session is new what it does not have. */
    void resend(MirrorSession session) {
        for (UncommittedWrite write : open) {
            if (write.seq() > session.acked()) {
                state.send(session, new MirrorRequest.Write(write.record()));
            }
        }
    }

    /** Commits and answers what every required mirror has. */
    void commit() {
        long everywhere = Long.MAX_VALUE;
        for (MirrorSession session : state.required()) {
            everywhere = Math.min(everywhere, session.acked());
        }
        boolean any = false;
        while (!open.isEmpty() && open.peek().seq() <= everywhere) {
            UncommittedWrite done = open.remove();
            committed = done.seq();
            any = true;
            listener.committed(done.record());
            done.reply().done(Done.DONE);
        }
        if (any) {
            grantLocks();
        }
        if (awaitsSpace) {
            resume(); // room may have come
        }
    }

    /** Whether {@code session} has every open write. */
    boolean hasAll(MirrorSession session) {
        return open.isEmpty() || session.acked() >= open.getLast().seq();
    }

    /** When the oldest write that {@code session} lacks was sequenced; now if it lacks none. */
    long lacksSince(MirrorSession session) {
        for (UncommittedWrite write : open) {
            if (write.seq() > session.acked()) {
                return write.sequencedAt();
            }
        }
        return state.now();
    }

    /** The highest seq of an open write that overlaps {@code range}; 0 if none does. */
    long lastOverlap(BlockRange range) {
        for (Iterator<UncommittedWrite> it = open.descendingIterator(); it.hasNext(); ) {
            UncommittedWrite write = it.next();
            if (write.range().overlaps(range)) {
                return write.seq();
            }
        }
        return 0;
    }

    /** Whether a change that has no seq yet overlaps {@code range}. */
    boolean queued(BlockRange range) {
        for (Queued write : queued) {
            if (write.change().range().overlaps(range)) {
                return true;
            }
        }
        return false;
    }

    boolean locked(int page) {
        return locks.containsKey(page);
    }

    /** Locks a page; {@code quiet} runs, perhaps at once, when no write to it is open. */
    void lock(int page, Runnable quiet) {
        locks.put(page, new PageLock(Optional.of(quiet)));
        grantLocks();
    }

    void unlock(int page) {
        if (locks.remove(page) != null && !queued.isEmpty()) {
            resume();
        }
    }

    private void grantLocks() {
        if (locks.isEmpty()) {
            return;
        }
        for (int page : List.copyOf(locks.keySet())) {
            PageLock lock = locks.getOrDefault(page, PageLock.GRANTED);
            long first = (long) page * Blocks.PER_PAGE;
            if (lock.quiet().isPresent()
                    && lastOverlap(new BlockRange(first, Blocks.PER_PAGE)) == 0) {
                locks.put(page, PageLock.GRANTED);
                lock.quiet().get().run();
            }
        }
    }
}
