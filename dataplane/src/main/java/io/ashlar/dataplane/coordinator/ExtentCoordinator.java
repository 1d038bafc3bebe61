package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The protocol of one extent under one epoch: takeover, then service, until it steps down
 * (protocol.md, "Takeover"). Runs on the volume's one thread; deterministic in what it is called
 * with.
 *
 * <p>Guarantees P1 to P4 for what it answers. After stepping down it answers nothing.
 */
final class ExtentCoordinator implements Writes.Listener {

    private enum Phase {
        TAKING_OVER,
        ACTIVE,
        DOWN
    }

    private final ExtentState state;
    private final Takeover takeover;
    private final Writes writes;
    private final Reads reads;
    private final Optional<Inheritance> inheritance;
    private final Consumer<String> resign;
    private final Flushes flushes;
    private final Membership membership;
    private final ReadLeaseRenewal renewals;
    private final SnapshotCosts snapshotCosts;
    private final CopyBudget budget;
    private final ResyncThrottle throttle = new ResyncThrottle();
    private final Map<MirrorSession, Resync> resyncs = new LinkedHashMap<>();
    private final List<Runnable> untilActive = new ArrayList<>();
    private Phase phase = Phase.TAKING_OVER;

    /** Whether time alone changes nothing; any request or message ends that. */
    private boolean quiescent;

    /**
     * Begins the takeover.
     *
     * @param origin of the volume, if it is a clone
     * @param firstBlock of the extent, in the volume
     * @param resign the volume goes with an extent that steps down
     */
    ExtentCoordinator(
            ExtentState state,
            CopyBudget budget,
            Optional<BlockSource> origin,
            long firstBlock,
            Consumer<String> resign) {
        this.resign = resign;
        this.state = state;
        this.budget = budget;
        this.takeover = new Takeover(state);
        this.writes = new Writes(state, this);
        this.inheritance = origin.map(from -> new Inheritance(state, from, firstBlock));
        state.inherits(origin.isPresent());
        this.reads = new Reads(state, writes, inheritance);
        this.flushes = new Flushes(state, writes, reads::readLeasesValid);
        this.membership = new Membership(state, writes, flushes);
        this.renewals = new ReadLeaseRenewal(state, writes);
        this.snapshotCosts = new SnapshotCosts(state);
    }

    boolean active() {
        return phase == Phase.ACTIVE;
    }

    /** Whether it needs no ticks. */
    boolean quiescent() {
        return quiescent;
    }

    /** Somebody needs promises, or what room the devices have now. */
    void use() {
        state.used();
        probe();
    }

    /** Asks the mirrors once, if it is idle. */
    void probe() {
        quiescent = false;
        if (active()) {
            renewals.resume();
        }
    }

    /** Whether it serves, and every required mirror keeps its promise now. */
    boolean hasReadLeases() {
        return active() && reads.readLeasesValid();
    }

    /** Whether there is something to do that nobody has to ask for. */
    boolean resyncing() {
        return !resyncs.isEmpty()
                || (state.enoughNonRetiring()
                        && state.row().inSync().size() > state.row().staying());
    }

    boolean cutOff() {
        return state.cutOff();
    }

    boolean knows(MirrorId mirror) {
        return state.session(mirror) != null;
    }

    /**
     * Whether the row should be read again: mirrors are about to come or go, or one that is needed
     * is not there, and an operator may have given it up.
     */
    boolean unsettled() {
        return phase == Phase.TAKING_OVER
                || !state.required().stream().allMatch(MirrorSession::ready)
                || !state.row().retiring().isEmpty()
                || state.row().mirrors().size() != state.policy.mirrors();
    }

    /**
     * The metadata group's plan, read under this coordinator's own lease: mirrors that are new, and
     * some that are to go or are gone. What a proposal under way may change is left for later.
     *
     * @param found mirrors that are not known here yet
     */
    void replanned(ExtentRow read, List<MirrorSession> found) {
        stepDownIfRolledBack(read.flushed().seq());
        if (phase == Phase.DOWN || read.planVersion() < state.row().planVersion()) {
            return;
        }
        boolean undecided = phase == Phase.TAKING_OVER || membership.busy();
        if (undecided || !read.mirrors().containsAll(state.row().inSync())) {
            return;
        }
        state.setRow(state.row().withPlan(read.mirrors(), read.retiring(), read.planVersion()));
        found.forEach(state::add);
        forgetDropped();
        tick();
    }

    /** Lets go of mirrors that the extent no longer has. */
    private void forgetDropped() {
        for (MirrorSession session : List.copyOf(state.sessions())) {
            if (!state.has(session)) {
                session.reset(state.now());
                sessionEnded(session);
                state.forget(session);
            }
        }
    }

    VolumeCoordinator.ExtentStatus status() {
        return new VolumeCoordinator.ExtentStatus(
                state.row(),
                active(),
                state.required().stream().map(MirrorSession::mirror).toList(),
                reads.readLeasesValid(),
                writes.committed());
    }

    ExtentRow row() {
        return state.row();
    }

    int mirrorsWanted() {
        return state.policy.mirrors();
    }

    /** Blocks that mirrors which come back are still to get. */
    long blocksToCopy() {
        return resyncs.values().stream().mapToLong(Resync::blocksToCopy).sum();
    }

    /** Tells of each mirror that is written to how long the oldest change has waited for it. */
    void lags(BiConsumer<ServerId, Long> lag) {
        for (MirrorSession session : state.required()) {
            lag.accept(session.server(), state.now() - writes.lacksSince(session));
        }
    }

    // ---- requests of the volume ----

    void write(Change change, Reply<Done> reply) {
        whenActive(() -> writes.submit(change, reply));
    }

    /** What a snapshot takes of the devices on which it must be. */
    SnapshotCosts snapshotCosts() {
        use();
        return snapshotCosts;
    }

    /** Takes a snapshot now, which must be active; {@code reply} hears when all mirrors have it. */
    Position snapshot(SnapshotId id, Reply<Done> reply) {
        use();
        state.hasSnapshots();
        return writes.snapshot(id, reply);
    }

    /** Whether changes that come now wait, without a place in the order. */
    void hold(boolean on) {
        writes.hold(on);
    }

    void hasSnapshots() {
        state.hasSnapshots();
    }

    ExtentId extent() {
        return state.extent();
    }

    void read(BlockRange range, Reply<Payload> reply) {
        whenActive(() -> reads.submit(PendingRead.ofBlocks(range, reply)));
    }

    void survey(BlockRange range, Reply<byte[]> reply) {
        whenActive(() -> reads.submit(PendingRead.ofKinds(range, reply)));
    }

    /** Whether it is all holes. After a loss, a mirror may hold blocks that no seq tells of. */
    boolean blank() {
        return active()
                && writes.lastSeq() == 0
                && !writes.inFlight()
                && !state.inherits()
                && state.row().lossyActivations() == 0;
    }

    /** Which blocks of a range the extent has from its origin, counted from the first. */
    BitSet inherited(BlockRange range) {
        return inheritance
                .flatMap(own -> own.of(range))
                .map(InheritedRead::blocks)
                .orElseGet(BitSet::new);
    }

    /** Answers when all changes of a range have committed that were asked for before. */
    void awaitCommits(BlockRange range, Reply<byte[]> reply) {
        whenActive(() -> reads.submit(PendingRead.ofOwnKinds(range, reply)));
    }

    /** What the device of every member has room for. */
    long freeBytes() {
        use();
        return state.required().stream().mapToLong(MirrorSession::freeBytes).min().orElse(0);
    }

    void standsAlone() {
        inheritance.ifPresent(Inheritance::over);
        state.inherits(false);
        reads.standAlone();
    }

    /** Whether it may have changes that are not durable. */
    boolean needsFlush() {
        return !flushes.canBeSkipped();
    }

    void flush(Reply<Done> reply) {
        whenActive(() -> flushes.submit(reply));
    }

    private void whenActive(Runnable request) {
        throttle.asked(state.now());
        use();
        switch (phase) {
            case TAKING_OVER -> untilActive.add(request);
            case ACTIVE -> request.run();
            case DOWN -> {}
        }
    }

    // ---- what arrives ----

    /** The link to a server came up or went down. */
    void link(ServerId server, boolean up) {
        if (phase == Phase.DOWN) {
            return;
        }
        for (MirrorSession session : state.sessions()) {
            if (session.server().equals(server)) {
                session.link(up, state.now());
                sessionEnded(session);
            }
        }
        tick();
    }

    void received(FromMirror message) {
        MirrorSession session = state.session(message.mirror());
        if (phase == Phase.DOWN || session == null || message.epoch() != state.epoch) {
            return;
        }
        if (message.reply() instanceof MirrorReply.Refused refused) {
            long accepted = refused.accepted();
            stepDown(
                    "mirror "
                            + session.mirror()
                            + " was fenced by another coordinator under epoch "
                            + accepted);
        } else if (message.conn() == session.conn()) {
            quiescent = false;
            received(session, message.reply());
            settle();
        }
    }

    private void received(MirrorSession session, MirrorReply reply) {
        if (phase == Phase.TAKING_OVER) {
            takeover.received(reply);
        }
        switch (reply) {
            case MirrorReply.Refused _ -> throw new IllegalStateException("handled before");
            case MirrorReply.Fenced fenced -> fenced(session, fenced);
            case MirrorReply.Promised promised -> {
                session.readLeaseGranted(promised, state.timing);
                if (phase == Phase.TAKING_OVER) {
                    takeover.readLeaseRenewed();
                } else {
                    membership.readLeaseRenewed();
                }
                writes.count(session);
            }
            case MirrorReply.Written written -> written(session, written);
            case MirrorReply.Flushed flushed -> {
                flushes.received(session, flushed);
                eachResync(resync -> resync.received(flushed));
            }
            case MirrorReply.Blocks blocks -> reads.received(session, blocks);
            case MirrorReply.Kinds kinds -> reads.received(session, kinds);
            case MirrorReply.Corrupt corrupt -> corrupt(session, corrupt);
            case MirrorReply.Changed changed -> changed(session, changed);
            case MirrorReply.Cuts cuts -> {
                snapshotCosts.received(session, cuts);
                eachResync(resync -> resync.received(cuts));
            }
            case MirrorReply.Absent _ -> {} // to a reader of snapshots
            case MirrorReply.Tail _ -> {} // the takeover's, as it was
            case MirrorReply.Image image -> eachResync(resync -> resync.received(image));
            case MirrorReply.Copied copied -> eachResync(resync -> resync.received(copied));
            case MirrorReply.Ready ready -> eachResync(resync -> resync.received(ready));
            case MirrorReply.Failed failed -> failed(session, failed);
        }
    }

    private void changed(MirrorSession session, MirrorReply.Changed changed) {
        if (inheritance.filter(own -> own.received(session, changed, writes.lastSeq())).isEmpty()) {
            eachResync(resync -> resync.received(changed));
        }
    }

    private void corrupt(MirrorSession session, MirrorReply.Corrupt corrupt) {
        if (corrupt.id() == MirrorReply.Corrupt.UNASKED) {
            if (phase == Phase.ACTIVE && state.member(session)) {
                reads.repairBlocks(session, corrupt);
            }
        } else if (!reads.received(session, corrupt)) {
            eachResync(resync -> {
                if (resync.received(corrupt)) {
                    reads.repairBlocks(
                            session, corrupt); // with a copy of another member, if there is one
                }
            });
        }
    }

    private void eachResync(Consumer<Resync> action) {
        List.copyOf(resyncs.values()).forEach(action);
    }

    private void written(MirrorSession session, MirrorReply.Written written) {
        session.written(written.through(), written.roomBytes());
        writes.count(session);
        if (phase == Phase.TAKING_OVER) {
            takeover.written();
        }
    }

    /**
     * Ends every event: whatever waited goes on as far as it can. Handlers only note what has
     * changed. Commits come first, because the other three wait for them.
     */
    private void settle() {
        if (phase != Phase.ACTIVE) {
            return;
        }
        writes.commit();
        reads.advance();
        flushes.advance();
        if (!resyncs.isEmpty()) {
            eachResync(Resync::advance);
        }
    }

    @Override
    public void sequenced(JournalRecord.Write record) {
        flushes.sequenced();
        if (!resyncs.isEmpty()) {
            resyncs.values().forEach(resync -> resync.sequenced(record));
        }
    }

    @Override
    public void committed(JournalRecord.Write record) {
        if (inheritance.isPresent() && !(record.change() instanceof Change.Snapshot)) {
            inheritance.get().committed(record.change().range());
        }
    }

    private void fenced(MirrorSession session, MirrorReply.Fenced answer) {
        if (session.state() != MirrorSession.State.FENCING) {
            return;
        }
        if (answer.last().epoch() == state.epoch && stepDownIfRolledBack(answer.last().seq())) {
            return;
        }
        session.fenced(answer, state.now());
        writes.count(session);
        if (phase == Phase.TAKING_OVER) {
            takeover.advance();
        } else if (state.required(session)) {
            memberReconnected(session);
        } else if (state.wanted(session)) {
            resyncLater(session);
        } else {
            session.reset(state.now()); // fenced again should it be wanted after all
        }
        renewals.renew(session);
    }

    /**
     * A machine that is restored with its memory resumes this epoch at an earlier seq. It would
     * give out positions a second time, and copy its old blocks over newer ones (H35).
     *
     * @param seenElsewhere a seq that the tables or a mirror have from this epoch or an earlier one
     * @return whether it has stepped down
     */
    private boolean stepDownIfRolledBack(long seenElsewhere) {
        if (phase == Phase.ACTIVE && seenElsewhere > writes.lastSeq()) {
            stepDown(
                    "this server was rolled back: change %d of extent %s exists, but its own last change is %d"
                            .formatted(seenElsewhere, state.extent(), writes.lastSeq()));
        }
        return phase == Phase.DOWN;
    }

    /** A member's new session: it gets what it missed, unless it lost what it had. */
    private void memberReconnected(MirrorSession session) {
        if (lostData(session)) {
            membership.mustLeave(session);
            session.failed(state.now());
            return;
        }
        clearStaleBlocks(session, session.last());
        writes.resend(session);
        flushes.resend(session);
    }

    private boolean lostData(MirrorSession session) {
        return session.suspect() || session.acked() < writes.committed();
    }

    private void failed(MirrorSession session, MirrorReply.Failed reply) {
        boolean deviceAtFault = session.ready() && reply.code() != ErrorCode.INVALID;
        if (reply.code() == ErrorCode.INVALID
                && (phase == Phase.ACTIVE || takeover.refusesTail(session))) {
            session.reset(state.now()); // the stream broke, not the mirror
        } else {
            session.failed(state.now());
        }
        sessionEnded(session);
        if (reply.code() == ErrorCode.NO_SPACE) {
            membership.foundFull(session);
        }
        // One that was joining is no longer required: it is no reason to remove it once it is back.
        if (phase == Phase.ACTIVE && deviceAtFault && state.required(session)) {
            membership.mustLeave(session);
        }
        tick();
    }

    private void sessionEnded(MirrorSession session) {
        if (phase == Phase.TAKING_OVER) {
            takeover.broken(session);
            return;
        }
        reads.lost(session);
        inheritance.ifPresent(own -> own.lost(session));
        eachResync(resync -> {
            if (resync.dependsOn(session) && !resync.proposed()) {
                resync.abandon();
                resyncs.remove(resync.target());
                if (resync.target() != session) {
                    resync.target().reset(state.now()); // begins again with another source
                }
            } else {
                resync.sourceLost(session);
            }
        });
    }

    private void resyncLater(MirrorSession target) {
        Resync resync = new Resync(state, writes, flushes, membership, budget, throttle, target);
        if (resync.begin()) {
            resyncs.put(target, resync);
        } else {
            target.failed(state.now()); // no member to copy from now: tried again later
        }
    }

    /** The metadata group answered a proposal of this extent. */
    void changed(Command.MemberChange change, Answer.MemberResult result) {
        if (phase == Phase.DOWN) {
            return;
        }
        if (change instanceof Command.Activate activate) {
            activated(activate, result);
            return;
        }
        if (change instanceof Command.RecordLossTold told) {
            if (result.applied()) {
                state.setRow(state.row().withLossesTold(told.losses()));
            }
            return;
        }
        if (!membership.answered(change, result)) {
            stepDown("the lease is under epoch " + result.leaseEpoch());
            return;
        }
        if (stepDownIfRolledBack(state.row().flushed().seq())) {
            return;
        }
        if (change instanceof Command.AddMember add) {
            MirrorSession added = state.session(add.mirror());
            if (added != null) {
                Optional.ofNullable(resyncs.remove(added)).ifPresent(Resync::releaseBudget);
                writes.stopSending(added);
                state.stopJoining(added);
                if (!state.member(added)) {
                    added.reset(state.now());
                }
            }
        }
        if (change instanceof Command.RemoveMember remove) {
            MirrorSession removed = state.session(remove.mirror());
            if (removed != null) {
                sessionEnded(removed);
            }
        }
        forgetDropped();
        tick();
    }

    private void activated(Command.Activate activate, Answer.MemberResult result) {
        if (result.leaseEpoch() != state.epoch || result.row().isEmpty()) {
            stepDown("the lease is under epoch " + result.leaseEpoch());
            return;
        }
        state.setRow(result.row().getFirst());
        phase = Phase.ACTIVE;
        writes.begin(takeover.end().seq() + 1);
        for (MirrorSession session : state.sessions()) {
            if (!state.member(session) || !session.ready()) {
                session.reset(state.now());
            } else if (session.acked() >= writes.committed()
                    && (activate.lossy() || !session.suspect())) {
                session.trusted();
                clearStaleBlocks(session, takeover.end());
                state.send(session, new MirrorRequest.Member(state.roster()));
            } else {
                memberReconnected(session); // its session broke while the proposal was under way
            }
        }
        state.port.noted(
                new Note.ExtentActivated(
                        state.extent(), state.epoch, activate.firstSeq(), activate.lossy()));
        int inSync = state.row().inSync().size();
        takeover.leftBehind()
                .forEach((mirror, why) ->
                        state.port.noted(
                                new Note.MirrorLeftBehind(
                                        state.extent(), mirror, why.text(), inSync)));
        List<Runnable> requests = List.copyOf(untilActive);
        untilActive.clear();
        requests.forEach(Runnable::run);
        tick();
    }

    /**
     * What a member held when it was activated is what the extent holds. Only what an override's
     * mirror could not read is still noted as stale there ({@link ForcedPromotion}).
     */
    private void clearStaleBlocks(MirrorSession member, Position last) {
        if (!member.stale().isEmpty()) {
            long id = state.nextRequest();
            state.send(member, new MirrorRequest.StartResync(id, last, new BlockSet()));
        }
    }

    /** Time has passed, or a link, plan or set has changed. */
    void tick() {
        switch (phase) {
            case TAKING_OVER -> {
                takeover.advance();
                renewIf(!takeover.proposed());
            }
            case ACTIVE -> {
                if (membership.allMustLeave()) {
                    // A new epoch decides who goes on, and never reuses a position (P5).
                    stepDown("every in-sync mirror failed or lost unflushed data");
                    return;
                }
                fenceAgain();
                if (writes.inFlight() || reads.inFlight() || flushes.inFlight()) {
                    state.used();
                }
                renewIf(needsReadLeases());
                inheritance.ifPresent(Inheritance::advance);
                reads.tick();
                membership.removeIfDue();
                eachResync(this::watch);
                settle();
                quiescent = renewals.idle() && !resyncing();
            }
            case DOWN -> {}
        }
    }

    private void watch(Resync resync) {
        if (resync.outOfSpace()) {
            membership.foundFull(resync.target());
            resync.target().failed(state.now());
            sessionEnded(resync.target());
        } else if (resync.stalled()) {
            resync.target().reset(state.now());
            sessionEnded(resync.target());
        } else {
            resync.timeOutFetches();
        }
    }

    private void fenceAgain() {
        for (MirrorSession session : state.sessions()) {
            boolean retry =
                    session.state() == MirrorSession.State.FAILED
                            && session.inStateFor(state.now()) > state.timing.term()
                            && membership.mayTry(session);
            if (session.linkUp()
                    && state.wanted(session)
                    && (session.state() == MirrorSession.State.NONE || retry)) {
                state.fence(session);
            }
        }
    }

    private boolean needsReadLeases() {
        return state.inUse()
                || !resyncs.isEmpty()
                || inheritance.filter(Inheritance::listing).isPresent()
                || membership.removalDue();
    }

    private void renewIf(boolean needed) {
        if (needed) {
            renewals.renew();
        } else {
            renewals.lapse();
        }
    }

    /** Gives the extent up: promises are returned, so that a successor need not wait for them. */
    void stepDown(String why) {
        if (phase == Phase.DOWN) {
            return;
        }
        phase = Phase.DOWN;
        reads.end();
        untilActive.clear();
        for (MirrorSession session : state.sessions()) {
            if (session.ready()) {
                state.send(session, new MirrorRequest.Release());
            }
        }
        resign.accept(why);
    }
}
