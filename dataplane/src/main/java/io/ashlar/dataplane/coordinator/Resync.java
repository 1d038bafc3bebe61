package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings one mirror back (protocol.md, "Resync"): 1. list what changed after the last shared seq,
 * on the target and on a member; 2. start: the target notes durably what is stale and receives all
 * further changes; 3. copy the stale blocks page by page, each page locked while a member reads it;
 * 4. have the target make everything durable; 5. propose it as a member.
 */
final class Resync {

    private enum Step {
        LISTING,
        COPYING,
        JOINING,
        PROPOSED
    }

    /** Blocks of a page that one member can give. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(MirrorSession source, long[] mask) {

        int blocks() {
            return BlockSet.indexes(mask).length;
        }

        /** The same without what is beyond so many blocks. */
        Part first(int blocks) {
            return new Part(source, BlockSet.firstOf(mask, blocks));
        }
    }

    /**
     * Blocks of a page on their way from a member.
     *
     * @param check the id of the {@code ListCuts} that follows the read, while it is unanswered;
     *     else 0
     * @param cuts which the member has to list: the target has them
     * @param image the blocks, if they have arrived before that list
     */
    private record Fetch(
            int page,
            Part part,
            long since,
            long check,
            List<Cut> cuts,
            Optional<PageImage> image) {

        Fetch checked() {
            return new Fetch(page, part, since, 0, cuts, image);
        }

        Fetch with(PageImage arrived) {
            return new Fetch(page, part, since, check, cuts, Optional.of(arrived));
        }

        MirrorSession source() {
            return part.source();
        }
    }

    /** A change that the target has not acknowledged when it was sent. */
    private record InFlightWrite(long seq, long bytes, long since) {}

    /** A target joins when it is at most this many changes behind; it then has to keep up. */
    private static final int MAX_LAG_CHANGES = 64;

    /** Beyond this, what is on its way to the target takes too much memory, here and there. */
    private static final long MAX_LAG_BYTES = 24L << 20;

    private final ExtentState state;
    private final Writes writes;
    private final Flushes flushes;
    private final Membership membership;
    private final CopyBudget budget;
    private final ResyncThrottle throttle;
    private final MirrorSession target;

    /** It only goes forward; after a failure a new resync begins. */
    private Step step = Step.LISTING;

    /** Blocks that are still to be sent to the target, without those put off. */
    private final BlockSet stale;

    /** The id of the request for what the target changed after the shared seq. */
    private long listAtTarget;

    /** The id of the same request to {@link #listSource}. */
    private long listAtSource;

    /** The id of the request for the source's snapshots; 0 if there can be none. */
    private long listOfCuts;

    /** How many of these are unanswered; copying begins at 0. */
    private int pendingLists = 2;

    /** The extent's snapshots, in order, as far as they are known here. */
    private final List<Cut> cuts = new ArrayList<>();

    /** Whether the target has a cut that a source has dropped, so that the resync must restart. */
    private boolean outdated;

    /** Reads at members, by request id. The page of each is locked. */
    private final Map<Long, Fetch> fetching = new HashMap<>();

    /** Pages whose lock this resync holds or waits for. */
    private final Set<Integer> locked = new HashSet<>();

    /** Ids of the start and the copies that the target has not acknowledged. */
    private final Set<Long> copying = new HashSet<>();

    /** What members could not read lately, and are not asked for. */
    private final UnreadableBlocks unreadable = new UnreadableBlocks();

    /** Stale blocks for which the target had no room; they are copied last. */
    private final BlockSet deferred = new BlockSet();

    /** Whether blocks are sent whatever room the target has told of. */
    private boolean ignoreFreeSpace;

    /** Clients' writes on their way to the target, oldest first. */
    private final ArrayDeque<InFlightWrite> writesInFlight = new ArrayDeque<>();

    /** The sum of their bytes. */
    private long writeBytesInFlight;

    /** When the target was last seen to lag behind them; at first, when the resync began. */
    private long laggedAt;

    /** The last seq before the target got every change; it joins only once that is committed. */
    private long startSeq;

    /** The id of the flush of what was copied; 0 until it is sent. */
    private long syncRequest;

    /** Whether the target has answered that flush. */
    private boolean synced;

    /** The id of {@code JoinReady}; 0 until it is sent. */
    private long joinRequest;

    /** Whether the target has answered it, and may be proposed. */
    private boolean ready;

    /** The member that lists what changed; null before {@link #begin}. */
    private @Nullable MirrorSession listSource;

    Resync(
            ExtentState state,
            Writes writes,
            Flushes flushes,
            Membership membership,
            CopyBudget budget,
            ResyncThrottle throttle,
            MirrorSession target) {
        this.state = state;
        this.writes = writes;
        this.flushes = flushes;
        this.membership = membership;
        this.budget = budget;
        this.throttle = throttle;
        this.target = target;
        this.laggedAt = state.now();
        this.stale = new BlockSet(target.stale());
    }

    MirrorSession target() {
        return target;
    }

    /** What is left, as far as it is known. */
    long blocksToCopy() {
        return stale.size();
    }

    /** False if there is no member to list from now; try again later. */
    boolean begin() {
        Optional<MirrorSession> source =
                members().min(Comparator.comparing(session -> !session.local()));
        if (source.isEmpty()) {
            return false;
        }
        long shared = target.lastShared(state.row().history());
        listSource = source.get();
        listAtTarget = state.nextRequest();
        listAtSource = state.nextRequest();
        // What is not yet on every mirror, and what comes until the start, is stale too.
        for (UncommittedWrite write : writes.open()) {
            stale.add(write.range());
        }
        state.send(target, new MirrorRequest.ListChanged(listAtTarget, shared));
        state.send(source.get(), new MirrorRequest.ListChanged(listAtSource, shared));
        if (state.snapshots()) {
            pendingLists++;
            listOfCuts = state.nextRequest();
            state.send(source.get(), new MirrorRequest.ListCuts(listOfCuts));
        }
        budget.begins();
        return true;
    }

    /** A change got its seq. */
    void sequenced(JournalRecord.Write record) {
        if (record.change() instanceof Change.Snapshot(SnapshotId id)) {
            cuts.add(new Cut(id, record.position()));
            return;
        }
        BlockRange range = record.change().range();
        if (record.change() instanceof Change.Data && step != Step.LISTING) {
            writesInFlight.add(
                    new InFlightWrite(record.position().seq(), range.bytes(), state.now()));
            writeBytesInFlight += range.bytes();
        }
        if (step == Step.LISTING) {
            stale.add(range);
        } else if (cuts.isEmpty()) {
            stale.remove(range); // the target received it on its stream
            deferred.remove(range);
        } // else it lacks what snapshots need of these blocks (H26)
    }

    /** Those that the source had when it was asked; what came since is known. */
    void received(MirrorReply.Cuts reply) {
        if (step == Step.LISTING && reply.id() == listOfCuts) {
            cuts.addAll(0, reply.cuts());
            cuts.removeAll(state.droppedCuts);
            listed();
        }
        for (Map.Entry<Long, Fetch> entry : List.copyOf(fetching.entrySet())) {
            if (entry.getValue().check() == reply.id()) {
                checked(entry.getKey(), entry.getValue(), reply.cuts());
            }
        }
    }

    /**
     * A page has only the old versions that its source's cuts need. If the source has dropped a
     * deleted snapshot meanwhile, the target must drop it too before it gets the page (H26).
     */
    private void checked(long id, Fetch fetch, List<Cut> atSource) {
        Set<Cut> dropped = new HashSet<>(fetch.cuts());
        atSource.forEach(dropped::remove);
        if (dropped.isEmpty()) {
            fetching.put(id, fetch.checked());
            fetch.image().ifPresent(image -> received(new MirrorReply.Image(id, image)));
        } else {
            state.droppedCuts.addAll(dropped);
            outdated = true;
            fetching.remove(id);
            unlock(fetch.page());
        }
    }

    void received(MirrorReply.Changed reply) {
        if (step != Step.LISTING || (reply.id() != listAtTarget && reply.id() != listAtSource)) {
            return;
        }
        stale.addAll(reply.blocks());
        listed();
    }

    private void listed() {
        if (--pendingLists > 0) {
            return;
        }
        step = Step.COPYING;
        Position start = new Position(state.epoch, writes.lastSeq());
        long id = state.nextRequest();
        copying.add(id);
        state.send(
                target,
                new MirrorRequest.StartResync(id, start, new BlockSet(stale), cutsAtTarget()));
        target.startedAt(start.seq());
        startSeq = start.seq();
        writes.startSending(target);
        state.port.noted(new Note.ResyncStarted(state.extent(), target.mirror(), stale.size()));
        advance();
    }

    /** Software that knows no snapshots is not asked to. */
    private Optional<List<Cut>> cutsAtTarget() {
        return state.snapshots() ? Optional.of(cuts) : Optional.empty();
    }

    /** Copies on, joins, proposes: whatever can be done now. */
    void advance() {
        switch (step) {
            case LISTING, PROPOSED -> {}
            case COPYING -> {
                copyPages();
                joinIfDone();
            }
            case JOINING -> proposeIfReady();
        }
    }

    private void copyPages() {
        long now = state.now();
        boolean nothingLeft = stale.isEmpty() && deferred.isEmpty();
        if (nothingLeft || outdated || outOfSpace() || !mayBegin(now) || !budget.any(now)) {
            return; // asked at every answer of a mirror: the pages are not looked at in vain
        }
        for (int page : stale.pages()) {
            Optional<Part> part = writes.locked(page) ? Optional.empty() : part(page);
            if (part.isEmpty()) {
                continue; // another resync copies it, or nobody can read any of it now
            }
            if (!budget.take((long) Blocks.SIZE * part.get().blocks(), now)) {
                return;
            }
            throttle.begins(now);
            locked.add(page);
            writes.lock(page, () -> fetch(page));
            if (!mayBegin(now)) {
                return;
            }
        }
        if (copiesInFlight() == 0 && !deferred.isEmpty()) {
            ignoreFreeSpace = true; // what gives room back was copied: the target has the last word
            stale.addAll(deferred);
            deferred.clear();
            copyPages();
        }
    }

    private boolean mayBegin(long now) {
        return throttle.mayBegin(copiesInFlight(), now) && budget.mayBegin(copiesInFlight());
    }

    private int copiesInFlight() {
        return locked.size() + copying.size();
    }

    /** The page is locked and no write to it is open. */
    private void fetch(int page) {
        Optional<Part> part = part(page);
        if (part.isEmpty()) {
            unlock(page);
            return;
        }
        long id = state.nextRequest();
        long check = cuts.isEmpty() ? 0 : state.nextRequest();
        fetching.put(
                id,
                new Fetch(
                        page, part.get(), state.now(), check, List.copyOf(cuts), Optional.empty()));
        state.send(part.get().source(), new MirrorRequest.ReadImage(id, page, part.get().mask()));
        if (check != 0) {
            state.send(part.get().source(), new MirrorRequest.ListCuts(check));
        }
    }

    /** What of a page is to be copied next and from whom: the most that one member can read. */
    private Optional<Part> part(int page) {
        int blocks = Math.min(throttle.blocks(state.now()), budget.blocks());
        return members()
                .map(session ->
                        new Part(
                                session,
                                unreadable.without(
                                        session.mirror(), page, stale.mask(page), state.now())))
                .filter(part -> part.blocks() > 0)
                .min(
                        Comparator.comparingInt((Part part) -> -part.blocks())
                                .thenComparing(part -> !part.source().local()))
                .map(part -> part.first(blocks));
    }

    private Stream<MirrorSession> members() {
        return state.sessions().stream()
                .filter(session ->
                        session != target
                                && session.ready()
                                && state.member(session)
                                && !session.suspect());
    }

    void received(MirrorReply.Image reply) {
        Fetch fetch = fetching.remove(reply.id());
        if (fetch == null) {
            return;
        }
        if (fetch.check() != 0) {
            fetching.put(reply.id(), fetch.with(reply.image()));
            return;
        }
        if (!ignoreFreeSpace && !SpaceCheck.fits(target, reply.image().data().bytes().length)) {
            defer(reply.image());
            return;
        }
        long id = state.nextRequest();
        copying.add(id);
        state.send(target, new MirrorRequest.CopyPage(id, reply.image()));
        stale.removePage(fetch.page(), reply.image().mask());
        state.port.noted(
                new Note.BlocksCopied(
                        state.extent(),
                        target.mirror(),
                        reply.image().indexes().length,
                        stale.size() + deferred.size()));
        unlock(fetch.page());
    }

    /** There is no room for these blocks: first what takes none, it may give some back. */
    private void defer(PageImage image) {
        stale.removePage(image.page(), image.dataMask());
        deferred.addPage(image.page(), image.dataMask());
        unlock(image.page());
        ended();
    }

    private void ended() {
        if (copiesInFlight() == 0) {
            throttle.ended(state.now());
        }
        advance();
    }

    /** True if the reply was to a fetch of this resync: another member is tried. */
    boolean received(MirrorReply.Corrupt reply) {
        Fetch fetch = fetching.remove(reply.id());
        if (fetch == null) {
            return false;
        }
        int page = fetch.page();
        unreadable.addBlocks(fetch.source().mirror(), page, reply.bad(), state.now());
        for (long block : reply.bad()) {
            if (members().allMatch(session -> unreadable.contains(session.mirror(), page, block))
                    && unreadable.report(block)) {
                state.port.noted(new Note.BlockUnreadable(state.extent(), block));
            }
        }
        unlock(page);
        return true;
    }

    private void unlock(int page) {
        locked.remove(page);
        writes.unlock(page);
    }

    void received(MirrorReply.Copied reply) {
        if (copying.remove(reply.id())) {
            ended();
        }
    }

    private void joinIfDone() {
        if (!stale.isEmpty()
                || !deferred.isEmpty()
                || outOfSpace()
                || !copying.isEmpty()
                || !locked.isEmpty()
                || writes.committed() < startSeq // it could not give them to a member (H24)
                || writes.lastSeq() - target.acked() > MAX_LAG_CHANGES
                || !membership.mayJoin(target, laggedAt)) {
            return;
        }
        if (!synced) {
            sync();
            return;
        }
        step = Step.JOINING;
        // From here on nothing is acknowledged or flushed without it: what its own flush below does
        // not cover, a flush of a client does (H7).
        state.startJoining(target);
        flushes.resend(target);
        joinRequest = state.nextRequest();
        state.send(target, new MirrorRequest.JoinReady(joinRequest, writes.lastSeq()));
    }

    /**
     * What was copied is made durable before anybody has to wait for the target: its disk may take
     * long for it, or hang.
     */
    private void sync() {
        if (syncRequest == 0) {
            syncRequest = state.nextRequest();
            state.send(target, new MirrorRequest.Flush(syncRequest, writes.lastSeq()));
        }
    }

    void received(MirrorReply.Flushed reply) {
        if (reply.id() == syncRequest) {
            synced = true;
            advance();
        }
    }

    /** Whether a change was kept from the target because its device is full: it has a gap. */
    boolean outOfSpace() {
        return step == Step.COPYING && !writes.receives(target);
    }

    /** Whether it has to restart: the target has stopped keeping up, or has a dropped cut. */
    boolean stalled() {
        if (outdated) {
            return true;
        }
        long now = state.now();
        return switch (step) {
            case PROPOSED -> false;
            case LISTING -> state.detector.silent(target);
            case COPYING -> state.detector.silent(target) || bytesBehind(now) > MAX_LAG_BYTES;
            case JOINING -> {
                long then = state.detector.slowSince();
                yield state.detector.silent(target)
                        || writes.lacksSince(target) - then < 0
                        || flushes.waitsSince(target, then);
            }
        };
    }

    private long bytesBehind(long now) {
        while (!writesInFlight.isEmpty() && writesInFlight.peek().seq() <= target.acked()) {
            writeBytesInFlight -= writesInFlight.remove().bytes();
        }
        if (!writesInFlight.isEmpty()
                && now - writesInFlight.peek().since() > state.timing.slowLimit() / 10) {
            laggedAt = now;
        }
        return writeBytesInFlight;
    }

    void received(MirrorReply.Ready reply) {
        if (reply.id() == joinRequest) {
            ready = true;
            target.trusted(); // it has said so durably
            proposeIfReady();
        }
    }

    private void proposeIfReady() {
        if (ready && target.readLeaseValid(state.now()) && !membership.busy()) {
            step = Step.PROPOSED;
            membership.add(target);
        }
    }

    /** Once proposed it may be a member already, whatever becomes of its session (H1). */
    boolean proposed() {
        return step == Step.PROPOSED;
    }

    /** A session on which this resync's requests depend is over. */
    boolean dependsOn(MirrorSession session) {
        return session == target || (step == Step.LISTING && session == listSource);
    }

    /**
     * Clients' writes wait for the lock of a page, so no lock is held while a member's disk hangs:
     * what it does not give in time counts as unreadable there for a while.
     */
    void timeOutFetches() {
        long now = state.now();
        for (Map.Entry<Long, Fetch> entry : List.copyOf(fetching.entrySet())) {
            Fetch fetch = entry.getValue();
            if (now - fetch.since() > state.timing.term()) {
                fetching.remove(entry.getKey());
                unreadable.add(fetch.source().mirror(), fetch.page(), fetch.part().mask(), now);
                unlock(fetch.page());
            }
        }
    }

    /** A member went away: what it was to read is fetched from another. */
    void sourceLost(MirrorSession source) {
        for (Map.Entry<Long, Fetch> entry : List.copyOf(fetching.entrySet())) {
            if (entry.getValue().source() == source) {
                fetching.remove(entry.getKey());
                unlock(entry.getValue().page());
            }
        }
    }

    /** Gives up; the target keeps what was copied and what is noted as stale. */
    void abandon() {
        releaseBudget();
        writes.stopSending(target);
        if (step == Step.JOINING) {
            state.stopJoining(target);
        }
        fetching.clear();
        for (int page : List.copyOf(locked)) {
            unlock(page);
        }
    }

    /** Nothing more is copied. */
    void releaseBudget() {
        budget.ends();
    }
}
