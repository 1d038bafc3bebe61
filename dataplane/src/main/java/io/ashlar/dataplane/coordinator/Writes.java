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
 * Orders an extent's changes. It gives each change a sequence number (seq), and sends it to every
 * mirror that is in the in-sync set, is joining that set, or is being resynced. Changes commit in
 * seq order, once the in-sync and joining mirrors all have them (protocol.md, guarantee P1).
 *
 * <p>A change waits in a queue, without a seq, in four cases:
 *
 * <ul>
 *   <li>A resync is copying the page (256 blocks) that the change affects.
 *   <li>It is not yet known whether the mirrors have space for the change.
 *   <li>A snapshot of several volumes is holding back all changes.
 *   <li>A resync target on a slow device is needed as a copy, and lags too far behind.
 * </ul>
 */
final class Writes {

    /** A queued change that has no sequence number yet, with its place in the arrival order. */
    private record Queued(long arrival, Change change, Reply<Done> reply) {}

    /** A page lock, with the action to run once the page has no uncommitted writes. */
    private record PageLock(Optional<Runnable> quiet) {

        static final PageLock GRANTED = new PageLock(Optional.empty());
    }

    /**
     * Notified when a change gets its sequence number, and again just before the change is
     * acknowledged to the client.
     */
    interface Listener {
        void sequenced(JournalRecord.Write record);

        void committed(JournalRecord.Write record);

        /** Whether new changes must wait until a resync target has appended earlier ones. */
        boolean awaitsTarget();

        /** Whether a change of this cost should wait, although a mirror has no space for it. */
        boolean awaitsRemovalOfFull(long cost);
    }

    private final ExtentState state;
    private final Listener listener;

    /** Changes with a seq above {@link #committed}, in order and without a gap. */
    private final ArrayDeque<UncommittedWrite> open = new ArrayDeque<>();

    /** The pages that a resync is copying or waiting to copy. */
    private final Map<Integer, PageLock> locks = new HashMap<>();

    /** Resync targets that have been sent every change since their start. */
    private final Set<MirrorSession> receiving = new HashSet<>();

    /** Changes without a seq, in arrival order. */
    private List<Queued> queued = new ArrayList<>();

    private long arrivals;

    /** Whether a queued change waits for a free space report. */
    private boolean awaitsSpace;

    /** Whether a queued change waits for a resync target. */
    private boolean awaitsTarget;

    /** Whether all new changes are held back for a group snapshot. */
    private boolean holds;

    private long firstSeq = 1;

    /** The seq of the next change. No seq is used twice in an epoch. */
    private long nextSeq = 1;

    /** Every change up to this seq is on every required mirror and has been acknowledged. */
    private long committed;

    Writes(ExtentState state, Listener listener) {
        this.state = state;
        this.listener = listener;
    }

    /** Sets the epoch's first seq. */
    void begin(long firstSeq) {
        this.firstSeq = firstSeq;
        nextSeq = firstSeq;
        committed = firstSeq - 1;
    }

    /** The seq of the epoch's first change. */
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
        Queued asked = new Queued(++arrivals, change, reply);
        if (!place(asked)) {
            refuse(asked);
        }
    }

    /**
     * Sets a snapshot point after all changes that have a seq, and before all queued ones. It does
     * not wait for page locks, so that all extents get their snapshot points at the same instant.
     * That is safe because a snapshot point modifies no block of a page that is being copied.
     */
    Position snapshot(SnapshotId id, Reply<Done> reply) {
        Position at = new Position(state.epoch, nextSeq);
        sequence(new Change.Snapshot(id), reply);
        return at;
    }

    /** Sequences or queues a change. Returns false if there is no space for it (P8). */
    private boolean place(Queued asked) {
        Change change = asked.change();
        if (mustQueue(change)) {
            queued.add(asked);
            return true;
        }
        long cost = SpaceCheck.cost(change);
        SpaceCheck.Verdict space = SpaceCheck.verdict(state.required(), cost);
        if (space == SpaceCheck.Verdict.FULL && listener.awaitsRemovalOfFull(cost)) {
            space = SpaceCheck.Verdict.UNKNOWN;
        }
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
        if (awaitsTarget || listener.awaitsTarget()) {
            awaitsTarget = true;
            return true;
        }
        if (locks.isEmpty() && queued.isEmpty()) {
            return false;
        }
        // While a write waits for free space, later writes queue behind it, because smaller ones
        // would otherwise starve it.
        return (awaitsSpace && change instanceof Change.Data)
                || locked(change.range())
                || queued(change.range(), arrivals);
    }

    /** Starts or stops holding back new changes. */
    void hold(boolean on) {
        holds = on;
        if (!on) {
            resume();
        }
    }

    /** Retries the queued changes in order. */
    private void resume() {
        List<Queued> again = queued;
        queued = new ArrayList<>();
        awaitsSpace = false;
        awaitsTarget = false;
        List<Queued> refused = new ArrayList<>();
        for (Queued asked : again) {
            if (!place(asked)) {
                refused.add(asked);
            }
        }
        refused.forEach(this::refuse); // last, because a callback may submit new changes
    }

    private boolean locked(BlockRange range) {
        for (int page : locks.keySet()) {
            if (blocksOf(page).overlaps(range)) {
                return true;
            }
        }
        return false;
    }

    private static BlockRange blocksOf(int page) {
        return new BlockRange((long) page * Blocks.PER_PAGE, Blocks.PER_PAGE);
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
     * Whether to send a change to a mirror. A resync target receives changes only while its device
     * has space, so that client writes do not fill it completely.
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

    /** Whether a resync target still receives all changes. It stops when one does not fit. */
    boolean receives(MirrorSession target) {
        return receiving.contains(target);
    }

    void startSending(MirrorSession target) {
        receiving.add(target);
    }

    void stopSending(MirrorSession target) {
        receiving.remove(target);
    }

    /** Recounts the bytes in flight to a mirror after a free space report, if space is low. */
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

    /** Resends the uncommitted writes that a reconnected member lacks. */
    void resend(MirrorSession session) {
        for (UncommittedWrite write : open) {
            if (write.seq() > session.acked()) {
                state.send(session, new MirrorRequest.Write(write.record()));
            }
        }
    }

    /** Commits and acknowledges the changes that every required mirror has. */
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
        if (awaitsSpace || (awaitsTarget && !listener.awaitsTarget())) {
            resume(); // space may have been freed, or the target has caught up
        }
    }

    /** Whether the mirror has every uncommitted write. */
    boolean hasAll(MirrorSession session) {
        return open.isEmpty() || session.acked() >= open.getLast().seq();
    }

    /** When the oldest write that the mirror lacks was sequenced; now if it lacks none. */
    long lacksSince(MirrorSession session) {
        for (UncommittedWrite write : open) {
            if (write.seq() > session.acked()) {
                return write.sequencedAt();
            }
        }
        return state.now();
    }

    /** The highest seq of an uncommitted write that overlaps {@code range}; 0 if none does. */
    long lastOverlap(BlockRange range) {
        for (Iterator<UncommittedWrite> it = open.descendingIterator(); it.hasNext(); ) {
            UncommittedWrite write = it.next();
            if (write.range().overlaps(range)) {
                return write.seq();
            }
        }
        return 0;
    }

    /** The number of changes that have been submitted. */
    long arrivals() {
        return arrivals;
    }

    /**
     * Whether any of the first {@code arrived} changes has no seq yet and overlaps {@code range}.
     */
    boolean queued(BlockRange range, long arrived) {
        for (Queued write : queued) {
            if (write.arrival() <= arrived && write.change().range().overlaps(range)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a queued change covers both this page and a locked one. If a resync kept locking
     * further pages of a long discard, the discard would wait for the whole resync.
     */
    boolean awaitsUnlock(int page) {
        return queued.stream()
                .map(write -> write.change().range())
                .anyMatch(range -> range.overlaps(blocksOf(page)) && locked(range));
    }

    boolean locked(int page) {
        return locks.containsKey(page);
    }

    /**
     * Locks a page. {@code quiet} runs, perhaps at once, when the page has no uncommitted writes.
     */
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
            if (lock.quiet().isPresent() && lastOverlap(blocksOf(page)) == 0) {
                locks.put(page, PageLock.GRANTED);
                lock.quiet().get().run();
            }
        }
    }
}
