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
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings one mirror, the target, up to date and back into the in-sync set (protocol.md, "Resync").
 *
 * <ol>
 *   <li>The coordinator finds the last change that the target has in common with the in-sync
 *       mirrors. The target and one in-sync mirror each list the blocks that they have changed
 *       since then.
 *   <li>The target records these blocks as stale, and from then on receives all new changes.
 *   <li>Zero runs are copied at once. The other stale blocks are copied one page (256 blocks) at a
 *       time. Each page is locked against writes while an in-sync mirror reads it.
 *   <li>The target makes all its data durable.
 *   <li>The coordinator proposes to add the target to the in-sync set.
 * </ol>
 */
final class Resync {

    private enum Step {
        LISTING,
        COPYING,
        JOINING,
        PROPOSED
    }

    /** The stale blocks of one page that a given in-sync mirror can supply. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(MirrorSession source, long[] mask) {

        int blocks() {
            return BlockSet.indexes(mask).length;
        }

        long bytes() {
            return (long) Blocks.SIZE * blocks();
        }

        /** Returns this part, limited to the given number of blocks. */
        Part first(int blocks) {
            return new Part(source, BlockSet.firstOf(mask, blocks));
        }
    }

    /**
     * A read of one page that is in flight to an in-sync mirror, the source.
     *
     * @param check the id of the {@code ListCuts} request that follows the read and asks for the
     *     source's snapshot points; 0 if none is outstanding
     * @param cuts the target's snapshot points, all of which the source must still have
     * @param image the blocks that were read, if they arrived before the reply to {@code ListCuts}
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

    /** A client write that was sent to the target and is not known to be acknowledged. */
    private record InFlightWrite(long seq, long bytes, long since) {}

    /** A target may join when it is at most this many changes behind. */
    private static final int MAX_LAG_CHANGES = 64;

    /**
     * If more bytes than this are in flight to the target, the resync restarts, to bound memory
     * use.
     */
    private static final long MAX_LAG_BYTES = 24L << 20;

    /** How long the target waits for a retiring mirror that may hold a lost version. */
    private static final long RETIRING_WAIT = Duration.ofMinutes(10).toNanos();

    private final ExtentState state;
    private final Writes writes;
    private final Flushes flushes;
    private final Membership membership;
    private final VersionRepair repair;
    private final CopyBudget budget;
    private final ResyncAdmission admission;
    private final ResyncThrottle throttle;
    private final MirrorSession target;

    /** The step only advances. After a failure, a new resync is created. */
    private Step step = Step.LISTING;

    /** The blocks that remain to be copied, except the deferred ones. */
    private final BlockSet stale;

    /** The id of the {@code ListChanged} request to the target. */
    private long listAtTarget;

    /** The id of the {@code ListChanged} request to {@link #listSource}. */
    private long listAtSource;

    /** The id of the request for the source's snapshots; 0 if there can be none. */
    private long listOfCuts;

    /** The id of the request for the source's zero runs; 0 if there is none. */
    private long listOfZeros;

    private final ZeroRunCopy zeros = new ZeroRunCopy();

    /** The number of unanswered list requests. Copying starts when it reaches 0. */
    private int pendingLists = 2;

    /** The extent's known snapshot points, in order. */
    private final List<Cut> cuts = new ArrayList<>();

    /**
     * Whether a source has dropped a snapshot point that the target still has, so that the resync
     * must restart.
     */
    private boolean outdated;

    /** The page reads in flight to members, by request id. Each of these pages is locked. */
    private final Map<Long, Fetch> fetching = new HashMap<>();

    /** Pages whose lock this resync holds or waits for. */
    private final Set<Integer> locked = new HashSet<>();

    /**
     * The unacknowledged {@code StartResync}, {@code CopyZeros} and {@code CopyPage} requests by
     * id, with the number of blocks that each counts as progress.
     */
    private final Map<Long, Integer> copying = new HashMap<>();

    /** Blocks that members recently failed to read. */
    private final UnreadableBlocks unreadable = new UnreadableBlocks();

    /** Stale blocks for which the target had no space. They are copied last. */
    private final BlockSet deferred = new BlockSet();

    /** Whether the resync must end and start again later, because its list is too large for now. */
    private boolean postponed;

    /** Whether blocks are sent regardless of the target's reported free space. */
    private boolean ignoreFreeSpace;

    /** Client writes in flight to the target, oldest first. */
    private final ArrayDeque<InFlightWrite> writesInFlight = new ArrayDeque<>();

    /** The total size of the client writes in flight to the target. */
    private long writeBytesInFlight;

    /** When the target last lagged behind client writes; initially the start of the resync. */
    private long laggedAt;

    /**
     * The seq of the last change before the target began to receive changes. That change must
     * commit before the target may join.
     */
    private long startSeq;

    /**
     * The id of {@code StartResync}, or of the last {@code CopyZeros} after it; 0 until it is sent.
     */
    private long startRequest;

    /** The id of the flush of the copied data; 0 until it is sent. */
    private long syncRequest;

    /** Whether the target has answered the flush of the copied data. */
    private boolean synced;

    /** The id of {@code JoinReady}; 0 until it is sent. */
    private long joinRequest;

    /**
     * Whether the target has answered {@code JoinReady}, so that it may be proposed as a member.
     */
    private boolean ready;

    /** The member that lists what changed; null before {@link #begin}. */
    private @Nullable MirrorSession listSource;

    Resync(
            ExtentState state,
            Writes writes,
            Flushes flushes,
            Membership membership,
            VersionRepair repair,
            CopyBudget budget,
            ResyncThrottle throttle,
            ResyncAdmission admission,
            MirrorSession target) {
        this.state = state;
        this.writes = writes;
        this.flushes = flushes;
        this.membership = membership;
        this.repair = repair;
        this.budget = budget;
        this.throttle = throttle;
        this.admission = admission;
        this.target = target;
        this.laggedAt = state.now();
        this.stale = new BlockSet(target.stale());
    }

    MirrorSession target() {
        return target;
    }

    /** The number of blocks known to remain. */
    long blocksToCopy() {
        if (step != Step.LISTING) {
            return stale.size();
        }
        // An incomplete list may still contain zero runs.
        return Math.max(listOfZeros == 0 ? stale.size() : 0, admission.blocksToCopy(target));
    }

    boolean hasCopiedAll() {
        return step != Step.LISTING && stale.isEmpty() && deferred.isEmpty();
    }

    boolean postponed() {
        return postponed;
    }

    /** Updates the permit for the memory of this resync's lists. */
    void renewPermit() {
        if (step != Step.LISTING) {
            admission.holds(
                    target,
                    stale.pageCount() + deferred.pageCount(),
                    stale.size() + deferred.size(),
                    unreadable.foundDamage());
        }
    }

    /** The first remaining block that no member could read. */
    OptionalLong unreadableBlock() {
        return unreadable.firstReported(stale);
    }

    /** Starts the resync. Returns false if no member can be the source now. */
    boolean begin() {
        Optional<MirrorSession> source =
                members().min(Comparator.comparing(session -> !session.local()));
        if (source.isEmpty()) {
            return false;
        }
        long shared = target.lastShared(state.row().history());
        target.resyncsAfter(shared);
        repair.resyncBegins(target);
        listSource = source.get();
        listAtTarget = state.nextRequest();
        listAtSource = state.nextRequest();
        // The blocks of uncommitted writes are stale too, as are those of writes that arrive before
        // copying starts.
        for (UncommittedWrite write : writes.open()) {
            stale.add(write.range());
            zeros.changed(write.range());
        }
        state.send(target, new MirrorRequest.ListChanged(listAtTarget, shared));
        state.send(source.get(), new MirrorRequest.ListChanged(listAtSource, shared));
        // Before ListCuts, so that the target gets no snapshot that the runs have ignored (H26).
        if (budget.permits().neededFor(state.pages())) {
            pendingLists++;
            listOfZeros = state.nextRequest();
            state.send(source.get(), new MirrorRequest.ListZeros(listOfZeros));
        }
        if (state.snapshots()) {
            pendingLists++;
            listOfCuts = state.nextRequest();
            state.send(source.get(), new MirrorRequest.ListCuts(listOfCuts));
        }
        budget.begins();
        return true;
    }

    /** Called when a change has got its seq. */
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
            zeros.changed(range);
        } else if (cuts.isEmpty()) {
            stale.remove(range); // the target has received the write
            deferred.remove(range);
        } // else the target still lacks the versions that snapshots need (H26)
    }

    /** Handles a source's list of snapshot points. Later points come from {@link #sequenced}. */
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
     * Compares a source's snapshot points with the target's. A copied page contains only those old
     * block versions that the source's snapshots need. If the source has dropped a deleted snapshot
     * meanwhile, the target must drop it too before it receives the page (H26).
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
            // At a low rate, frequent deletions would otherwise use up the whole budget.
            budget.refund(fetch.part().bytes(), state.now());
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

    void received(MirrorReply.Zeros reply) {
        if (step == Step.LISTING && reply.id() == listOfZeros) {
            zeros.listed(reply.runs());
            listed();
        }
    }

    private void listed() {
        if (--pendingLists > 0) {
            return;
        }
        BlockSet all = new BlockSet(stale);
        List<ZeroRun> runs = zeros.takeFrom(stale);
        if (!admission.mayCopy(target, all, stale.size())) {
            postponed = true;
            return;
        }
        step = Step.COPYING;
        Position start = new Position(state.epoch, writes.lastSeq());
        startRequest = state.nextRequest();
        copying.put(startRequest, 0);
        state.send(target, new MirrorRequest.StartResync(startRequest, start, all, cutsAtTarget()));
        for (ZeroRun run : runs) {
            long id = state.nextRequest();
            copying.put(id, 0);
            state.send(target, new MirrorRequest.CopyZeros(id, run));
            startRequest = id;
        }
        target.startedAt(start.seq());
        startSeq = start.seq();
        writes.startSending(target);
        state.port.noted(new Note.ResyncStarted(state.extent(), target.mirror(), stale.size()));
        advance();
    }

    /**
     * Returns the snapshot points to send to the target. The result is empty if the volume has no
     * snapshots.
     */
    private Optional<List<Cut>> cutsAtTarget() {
        return state.snapshots() ? Optional.of(cuts) : Optional.empty();
    }

    /** Copies, joins or proposes, depending on the current step. */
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
            return; // runs after every reply, so avoid scanning the pages
        }
        int first = members().findAny().isPresent() ? stale.nextPage(0) : -1;
        for (int page = first; page >= 0; page = stale.nextPage(page + 1)) {
            if (writes.locked(page) || part(page).isEmpty()) {
                continue; // locked by another resync, or unreadable for now
            }
            if (!budget.any(now) || writes.awaitsUnlock(page)) {
                return;
            }
            throttle.begins(now);
            lockAndFetch(page);
            if (!mayBegin(now)) {
                return;
            }
        }
        if (copiesInFlight() == 0 && !deferred.isEmpty()) {
            ignoreFreeSpace = true; // all trims are copied: try the rest anyway
            stale.addAll(deferred);
            deferred.clear();
            copyPages();
        }
    }

    private void lockAndFetch(int page) {
        locked.add(page);
        writes.lock(page, () -> fetch(page));
    }

    private boolean mayBegin(long now) {
        return throttle.mayBegin(copiesInFlight(), now) && budget.mayBegin(copiesInFlight());
    }

    private int copiesInFlight() {
        return locked.size() + copying.size();
    }

    /** Reads a page that is locked and has no uncommitted writes. */
    private void fetch(int page) {
        Optional<Part> part = part(page);
        if (part.isEmpty()) {
            unlock(page);
            return;
        }
        // Charged here, because the size of the part may change while the lock is awaited.
        budget.charge(part.get().bytes(), state.now());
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

    /**
     * Chooses the next blocks of a page to copy, from the member that can read the most of them.
     */
    private Optional<Part> part(int page) {
        int blocks = Math.min(throttle.blocks(state.now()), budget.blocks(cuts.size() + 1));
        return members()
                .map(session ->
                        new Part(
                                session,
                                unreadable.without(
                                        session.mirror(), page, stale.mask(page), state.now())))
                .filter(part -> part.blocks() > 0)
                .min(
                        Comparator.comparingInt((Part part) -> -part.blocks())
                                .thenComparing(part -> state.isSlow(part.source()))
                                .thenComparing(
                                        part -> asSource(part.source()),
                                        ResyncSource.forPage(page)))
                .map(part -> part.first(blocks));
    }

    private ResyncSource asSource(MirrorSession member) {
        long reading = fetching.values().stream().filter(fetch -> fetch.source() == member).count();
        return new ResyncSource(member.mirror(), member.local(), reading);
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
        budget.correct(fetch.part().bytes(), reply.image(), state.now());
        PageImage image = withoutRecoverable(fetch.source(), reply.image());
        if (image.indexes().length == 0) {
            unlock(fetch.page());
            return;
        }
        if (!ignoreFreeSpace && !SpaceCheck.fits(target, image.data().bytes().length)) {
            defer(image);
            return;
        }
        long id = state.nextRequest();
        copying.put(id, image.indexes().length);
        state.send(target, new MirrorRequest.CopyPage(id, image));
        repair.copied(image);
        stale.removePage(fetch.page(), image.mask());
        unlock(fetch.page());
    }

    /**
     * Leaves out the blocks with a lost version that another mirror, or the target itself, may
     * hold. They stay stale, and are copied from another member or after a repair (H39).
     */
    private PageImage withoutRecoverable(MirrorSession source, PageImage image) {
        BlockSet lost = new BlockSet();
        lost.addPage(image.page(), image.lostMask());
        if (lost.isEmpty() || cuts.isEmpty()) {
            return image;
        }
        BlockSet recoverable = awaitsRetiringMirror() ? lost : repair.recoverable(image, target);
        if (!recoverable.equals(lost)) {
            target.verified(false); // a mirror that joins later may hold the version
        }
        repair.request(recoverable);
        unreadable.awaitRepair(source.mirror(), recoverable, state.now());
        return BlockHistory.image(
                image.page(),
                BlockHistory.of(image).stream()
                        .filter(history -> !recoverable.contains(history.block()))
                        .toList());
    }

    /**
     * Whether a retiring mirror may yet return to the in-sync set. It is deleted once the target
     * has joined. The wait is limited, because the extent lacks a mirror meanwhile. The time that
     * the retiring mirror spends behind other resyncs does not count.
     */
    private boolean awaitsRetiringMirror() {
        long waited = target.catchUp().lostFor(state.now() - admission.retiringQueuedNanos());
        return !state.retiring(target)
                && waited < RETIRING_WAIT
                && state.sessions().stream()
                        .anyMatch(session ->
                                state.retiring(session)
                                        && !state.member(session)
                                        && state.wanted(session)
                                        && (session.state() != MirrorSession.State.FAILED
                                                || admission.queued(session)));
    }

    /**
     * Defers data blocks for which the target has no space. Trimmed and zeroed blocks are copied
     * first, because they may free space.
     */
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

    /** Returns true if the reply belongs to this resync, which then tries another member. */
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
        Integer blocks = copying.remove(reply.id());
        if (blocks == null) {
            return;
        }
        if (blocks > 0) {
            long left = stale.size() + deferred.size();
            state.port.noted(new Note.BlocksCopied(state.extent(), target.mirror(), blocks, left));
        }
        if (reply.id() <= startRequest) {
            advance(); // the throttle would pause for the time since an earlier resync's last copy
        } else {
            ended();
        }
    }

    private void joinIfDone() {
        if (!stale.isEmpty()
                || !deferred.isEmpty()
                || outOfSpace()
                || !copying.isEmpty()
                || !locked.isEmpty()
                || writes.committed() < startSeq // it could not replay them (H24)
                || writes.lastSeq() - target.acked() > MAX_LAG_CHANGES
                || !membership.mayJoin(target, laggedAt)) {
            return;
        }
        if (!synced) {
            sync();
            return;
        }
        step = Step.JOINING;
        // From here on, every write and flush waits for the target too. Changes that JoinReady does
        // not make durable are covered by the clients' own flushes (H7).
        state.startJoining(target);
        flushes.resend(target);
        joinRequest = state.nextRequest();
        state.send(target, new MirrorRequest.JoinReady(joinRequest, writes.lastSeq()));
    }

    /**
     * Flushes the copied data before the target becomes required. That flush may be slow or hang,
     * and clients must not wait for it.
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

    /** Whether the target missed a change because its device is full. */
    boolean outOfSpace() {
        return step == Step.COPYING && !writes.receives(target);
    }

    /**
     * Whether the resync must restart, because the target lags too far behind or has a snapshot
     * point that a source has dropped.
     */
    boolean stalled() {
        if (outdated) {
            return true;
        }
        long now = state.now();
        return switch (step) {
            case PROPOSED -> false;
            case LISTING -> state.detector.silent(target);
            case COPYING -> state.detector.silent(target) || bytesBehind(now) > MAX_LAG_BYTES;
            case JOINING ->
                    state.detector.silent(target)
                            || flushes.writeOrFlushWaitsSince(target, state.detector.slowSince());
        };
    }

    /**
     * Whether clients would outrun a slow target that may join. They do not wait for an impaired
     * server whose link keeps breaking, because their writes may never arrive there.
     */
    boolean throttlesWrites() {
        return state.isSlow(target)
                && fallsBehind()
                && !(state.onImpairedServer(target) && state.detector.hasUnstableLink(target))
                && membership.admits(target, laggedAt);
    }

    /**
     * Whether the target is at half of the lag that prevents its join or restarts its resync. One
     * that has exceeded the slow limit is not worth waiting for.
     */
    private boolean fallsBehind() {
        return step == Step.COPYING
                && (bytesBehind(state.now()) >= MAX_LAG_BYTES / 2
                        || writesInFlight.size() >= MAX_LAG_CHANGES / 2)
                && writesInFlight.element().since() - state.detector.slowSince() >= 0;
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
            target.trusted(); // it has durably cleared its suspect flag
            proposeIfReady();
        }
    }

    private void proposeIfReady() {
        if (ready && target.readLeaseValid(state.now()) && !membership.busy()) {
            step = Step.PROPOSED;
            membership.add(target);
        }
    }

    /**
     * Whether the target has been proposed as a member. From then on it may already be in the
     * in-sync set, even if its session ends (H1).
     */
    boolean proposed() {
        return step == Step.PROPOSED;
    }

    /** Whether the resync cannot continue without this session. */
    boolean dependsOn(MirrorSession session) {
        return session == target || (step == Step.LISTING && session == listSource);
    }

    /**
     * Abandons page reads that have timed out. Client writes wait for page locks, so a page must
     * not stay locked while a member's disk hangs. The blocks count as unreadable on that member
     * for a while.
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

    /** Abandons the reads from a member whose session has ended. Another member will be used. */
    void sourceLost(MirrorSession source) {
        for (Map.Entry<Long, Fetch> entry : List.copyOf(fetching.entrySet())) {
            if (entry.getValue().source() == source) {
                fetching.remove(entry.getKey());
                unlock(entry.getValue().page());
            }
        }
    }

    /** Abandons the resync. The target keeps the copied blocks and its stale list. */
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

    /** Removes this resync from the copy budget's count. */
    void releaseBudget() {
        budget.ends();
    }
}
