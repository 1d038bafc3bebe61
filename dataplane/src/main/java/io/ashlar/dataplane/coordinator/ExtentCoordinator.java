package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Coordinates one extent during one epoch. It first takes the extent over from the previous
 * coordinator (protocol.md, "Takeover"), and then serves requests until it steps down. It runs on
 * the volume's thread and is deterministic.
 *
 * <p>Its replies satisfy the replication, single-coordinator, linearizability and flush guarantees
 * (P1 to P4 in protocol.md). After stepping down it sends no replies.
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
    private final IdlePoint idlePoint;
    private final AvoidanceRule avoidance;
    private final Membership membership;
    private final ReadLeaseRenewal renewals;
    private final SnapshotCosts snapshotCosts;
    private final VersionRepair repair;
    private final CopyBudget budget;
    private final ResyncAdmission admission;
    private final ResyncThrottle throttle = new ResyncThrottle();
    private final Map<MirrorSession, Resync> resyncs = new LinkedHashMap<>();
    private final List<Runnable> untilActive = new ArrayList<>();
    private Optional<RetirementCheck> retirementCheck = Optional.empty();
    private Phase phase = Phase.TAKING_OVER;

    /** Whether ticks can be skipped. Any request or message clears it. */
    private boolean quiescent;

    /**
     * Starts the takeover.
     *
     * @param origin the snapshot from which the volume inherits blocks, if it is a clone
     * @param firstBlock the number of the extent's first block within the volume
     * @param resign the callback that makes the whole volume step down when this extent does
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
        this.admission = new ResyncAdmission(state, budget);
        this.takeover = new Takeover(state);
        this.writes = new Writes(state, this);
        this.inheritance = origin.map(from -> new Inheritance(state, from, firstBlock));
        state.inherits(origin.isPresent());
        this.reads = new Reads(state, writes, inheritance);
        this.flushes = new Flushes(state, writes, reads::readLeasesValid);
        this.idlePoint = new IdlePoint(state, writes, flushes);
        this.avoidance = new AvoidanceRule(state, flushes);
        this.membership = new Membership(state, writes, flushes, avoidance);
        this.renewals = new ReadLeaseRenewal(state, writes);
        this.snapshotCosts = new SnapshotCosts(state);
        this.repair = new VersionRepair(state, writes);
    }

    boolean active() {
        return phase == Phase.ACTIVE;
    }

    /** Whether the extent is idle, so that calls of {@code tick} can be skipped. */
    boolean quiescent() {
        return quiescent;
    }

    /** Marks the extent as in use, so that read leases and free space are refreshed. */
    void use() {
        state.used();
        probe();
    }

    /** Polls the mirrors once if the extent is idle. */
    void probe() {
        quiescent = false;
        if (active()) {
            renewals.resume();
        }
    }

    /** Whether the extent is active and holds a valid read lease from every required mirror. */
    boolean hasReadLeases() {
        return active() && reads.readLeasesValid();
    }

    /** Whether a resync or a repair is running, or a retiring mirror is due to be removed. */
    boolean resyncing() {
        return !resyncs.isEmpty() || repair.busy() || state.retirementDue();
    }

    /** Like {@link #resyncing}, without the targets that have caught up and are kept out. */
    boolean needsCopyBandwidth() {
        return repair.busy()
                || state.retirementDue()
                || resyncs.values().stream()
                        .anyMatch(resync ->
                                !resync.hasCopiedAll() || !avoidance.keepsOut(resync.target()));
    }

    boolean awaitsResync() {
        return admission.pending();
    }

    boolean cutOff() {
        return state.cutOff();
    }

    boolean hasProposedActivation() {
        return active() || takeover.proposed();
    }

    boolean suspectsOwnLink() {
        return active() && membership.suspectsOwnLink();
    }

    void trustOwnLink() {
        membership.trustOwnLink();
    }

    /** The servers of the extent's mirrors. */
    Stream<ServerId> servers() {
        return state.sessions().stream().map(MirrorSession::server);
    }

    boolean knows(MirrorId mirror) {
        return state.session(mirror) != null;
    }

    /**
     * Whether the extent's metadata row should be polled. That is the case while mirrors are being
     * added or retired, and while a required mirror is missing, because an operator may then have
     * issued an override.
     */
    boolean unsettled() {
        return phase == Phase.TAKING_OVER
                || !state.required().stream().allMatch(MirrorSession::ready)
                || suspectsOwnLink()
                || !state.row().retiring().isEmpty()
                || state.row().mirrors().size() != state.policy.mirrors()
                // The reply to a proposal may list a new mirror, but does not say where it is.
                || !state.row().mirrors().stream().allMatch(this::knows);
    }

    /**
     * Applies a mirror placement that was read from the metadata during this coordinator's own
     * epoch. The placement is ignored while a proposal is in flight, because the proposal may
     * change the extent's row.
     *
     * @param found the sessions for the mirrors that the placement adds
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

    /** Ends the sessions with mirrors that the extent no longer has. */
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

    long lastSeq() {
        return writes.lastSeq();
    }

    int mirrorsWanted() {
        return state.policy.mirrors();
    }

    /** The number of blocks that resyncs have yet to copy, or a retirement has yet to check. */
    long blocksToCopy() {
        return state.sessions().stream().mapToLong(this::blocksToCopy).sum()
                + retirementCheck.map(RetirementCheck::blocksToRead).orElse(0L);
    }

    private long blocksToCopy(MirrorSession target) {
        Resync running = resyncs.get(target);
        return running == null ? admission.blocksToCopy(target) : running.blocksToCopy();
    }

    /** The first block that a resync or a retirement needs and no member could read. */
    OptionalLong unreadableBlock() {
        return Stream.concat(
                        resyncs.values().stream().map(Resync::unreadableBlock),
                        retirementCheck.stream().map(RetirementCheck::unreadableBlock))
                .flatMapToLong(OptionalLong::stream)
                .min();
    }

    /** Reports, for each required mirror, the age of its oldest unacknowledged change. */
    void lags(BiConsumer<ServerId, Long> lag) {
        for (MirrorSession session : state.required()) {
            lag.accept(session.server(), state.now() - writes.lacksSince(session));
        }
    }

    // ---- requests from the volume ----

    void write(Change change, Reply<Done> reply) {
        whenActive(() -> writes.submit(change, idlePoint.guard(reply)));
    }

    void reportIfIdle() {
        idlePoint.report();
    }

    /** Returns the space that a snapshot needs on each required mirror's device. */
    SnapshotCosts snapshotCosts() {
        use();
        return snapshotCosts;
    }

    /** Sets a snapshot point in the active extent, and replies once it is committed. */
    Position snapshot(SnapshotId id, Reply<Done> reply) {
        use();
        state.hasSnapshots();
        return writes.snapshot(id, reply);
    }

    /** Starts or stops holding back new changes before they get a seq. */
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

    void readInBackground(BlockRange range, Reply<Payload> reply) {
        whenActive(() -> reads.submit(PendingRead.inBackground(range, reply)));
    }

    void survey(BlockRange range, Reply<BlockRuns> reply) {
        whenActive(() -> reads.submit(PendingRead.ofKinds(range, reply)));
    }

    /**
     * Whether the extent was never written. After a loss of writes this is always false, because a
     * last seq of 0 then no longer shows that nothing was written.
     */
    boolean blank() {
        return active()
                && writes.lastSeq() == 0
                && !writes.inFlight()
                && !state.inherits()
                && state.row().lossyActivations() == 0;
    }

    /** See {@link Inheritance#runs}. */
    BlockRuns inherited(BlockRange range) {
        return inheritance
                .flatMap(own -> own.of(range))
                .map(InheritedRead::mask)
                .orElseGet(() -> BlockRuns.of(PageImage.DATA, range.count()));
    }

    /** Replies once all earlier changes of a range have committed. */
    void awaitCommits(BlockRange range, Reply<BlockRuns> reply) {
        whenActive(() -> reads.submit(PendingRead.ofOwnKinds(range, reply)));
    }

    /** The least free space of any required mirror's device. */
    long freeBytes() {
        use();
        return state.required().stream().mapToLong(MirrorSession::freeBytes).min().orElse(0);
    }

    void flattenBegins() {
        avoidance.flattening(true);
    }

    void standsAlone() {
        avoidance.flattening(false);
        inheritance.ifPresent(Inheritance::over);
        state.inherits(false);
        reads.standAlone();
    }

    /** Whether the extent may have changes that are not durable. */
    boolean needsFlush() {
        return !flushes.canBeSkipped();
    }

    void flush(Reply<Done> reply) {
        whenActive(() -> flushes.submit(reply));
    }

    private void whenActive(Runnable request) {
        throttle.asked(state.now());
        avoidance.requested();
        use();
        switch (phase) {
            case TAKING_OVER -> untilActive.add(request);
            case ACTIVE -> request.run();
            case DOWN -> {}
        }
    }

    // ---- incoming events ----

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
        } else if (repair.received(reply)
                || (retirementCheck.isPresent() && retirementCheck.get().received(reply))) {
            return;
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
            case MirrorReply.Runs runs -> reads.received(session, runs);
            case MirrorReply.Corrupt corrupt -> corrupt(session, corrupt);
            case MirrorReply.Changed changed -> changed(session, changed);
            case MirrorReply.Cuts cuts -> {
                snapshotCosts.received(session, cuts);
                eachResync(resync -> resync.received(cuts));
            }
            case MirrorReply.Absent _ -> {} // sent only to snapshot readers
            case MirrorReply.Tail _ -> {} // the takeover has handled it above
            case MirrorReply.Image image -> eachResync(resync -> resync.received(image));
            case MirrorReply.Zeros zeros -> eachResync(resync -> resync.received(zeros));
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
                repair.request(corrupt);
            }
        } else if (!reads.received(session, corrupt)) {
            eachResync(resync -> {
                if (resync.received(corrupt)) {
                    repair.request(corrupt); // from another member, if there is one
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
     * Resumes waiting work after every event; the event handlers themselves only record state.
     * Commits come first, because reads, flushes and resyncs wait for them.
     */
    private void settle() {
        if (phase != Phase.ACTIVE) {
            return;
        }
        writes.commit();
        reads.advance();
        flushes.advance();
        repair.advance();
        if (!resyncs.isEmpty()) {
            eachResync(Resync::advance);
        }
    }

    @Override
    public void sequenced(JournalRecord.Write record) {
        flushes.sequenced();
        avoidance.sequenced();
        repair.sequenced(record);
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

    @Override
    public boolean awaitsTarget() {
        return !resyncs.isEmpty() && resyncs.values().stream().anyMatch(Resync::throttlesWrites);
    }

    @Override
    public boolean awaitsRemovalOfFull(long cost) {
        return avoidance.awaitsRemovalOfFull(cost);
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
            session.reset(state.now()); // fenced again if it is needed later
        }
        renewals.renew(session);
    }

    /**
     * Steps down if this process was rolled back. A virtual machine that is restored together with
     * its memory resumes this epoch at an earlier seq. Its coordinator would reuse seqs and copy
     * its old blocks over newer ones (H35).
     *
     * @param seenElsewhere a seq of this or an earlier epoch that the metadata or a mirror has
     *     reported
     * @return whether the coordinator has stepped down
     */
    private boolean stepDownIfRolledBack(long seenElsewhere) {
        if (phase == Phase.ACTIVE && seenElsewhere > writes.lastSeq()) {
            stepDown(
                    "this server was rolled back: change %s of extent %s exists, but its own last change is %s"
                            .formatted(seenElsewhere, state.extent(), writes.lastSeq()));
        }
        return phase == Phase.DOWN;
    }

    /**
     * Resends the writes and flushes that a reconnected member missed. A member that has lost data
     * is marked for removal from the in-sync set instead.
     */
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
        if (reply.code() == ErrorCode.NO_SPACE && repair.writesTo(session)) {
            // A member does not leave because a repair did not fit (P8). If it has refused a write,
            // it will do so again in the next session.
            session.reset(state.now());
            sessionEnded(session);
            tick();
            return;
        }
        admission.failed(session, reply.code());
        boolean deviceAtFault = session.ready() && reply.code() != ErrorCode.INVALID;
        if (reply.code() == ErrorCode.INVALID
                && (phase == Phase.ACTIVE || takeover.refusesTail(session))) {
            session.reset(state.now()); // the session broke, but the mirror is healthy
        } else {
            session.failed(state.now());
        }
        sessionEnded(session);
        if (reply.code() == ErrorCode.NO_SPACE) {
            membership.foundFull(session);
        }
        // A joining mirror is no longer required here, so it is not marked for removal.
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
        repair.sessionEnded(session);
        retirementCheck.ifPresent(check -> check.sessionEnded(session));
        inheritance.ifPresent(own -> own.lost(session));
        eachResync(resync -> {
            if (resync.dependsOn(session) && !resync.proposed()) {
                resync.abandon();
                resyncs.remove(resync.target());
                if (resync.target() != session) {
                    resync.target().reset(state.now()); // restarts with another source
                }
            } else {
                resync.sourceLost(session);
            }
        });
    }

    private void resyncLater(MirrorSession target) {
        Resync resync =
                new Resync(
                        state,
                        writes,
                        flushes,
                        membership,
                        repair,
                        budget,
                        throttle,
                        admission,
                        target);
        if (resync.begin()) {
            resyncs.put(target, resync);
        } else {
            admission.release(target);
            target.failed(state.now()); // no member can be the source now: retry later
        }
    }

    /** Handles the metadata group's answer to a proposal of this extent. */
    void changed(Command.MemberChange change, Answer.MemberResult result) {
        if (phase == Phase.DOWN) {
            return;
        }
        if (phase == Phase.TAKING_OVER && change instanceof Command.Activate activate) {
            activated(activate, result);
            return;
        }
        if (change instanceof Command.RecordLossTold told) {
            // The declaration of a new client may have recorded it first.
            if (result.applied()
                    || result.row().stream().anyMatch(row -> row.lossesTold() >= told.losses())) {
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
        if (change instanceof Command.Activate) {
            state.required().stream()
                    .filter(member -> member.ready() && !member.suspect())
                    .forEach(this::sendRoster);
        }
        if (change instanceof Command.AddMember add) {
            MirrorSession added = state.session(add.mirror());
            if (added != null) {
                Optional.ofNullable(resyncs.remove(added)).ifPresent(Resync::releaseBudget);
                writes.stopSending(added);
                state.stopJoining(added);
                repair.joined(added);
                if (resyncs.isEmpty()) {
                    state.droppedCuts.clear();
                }
                if (!state.member(added)) {
                    added.reset(state.now());
                } else if (added.ready() && !added.suspect()) {
                    added.caughtUp();
                    sendRoster(added); // its only durable record that it was once complete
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
        serve(activate);
    }

    /** Starts serving without the activation's answer. The in-sync set is fixed until it comes. */
    private void serveUnconfirmed(Command.Activate activate) {
        membership.await(activate);
        serve(activate);
    }

    private void serve(Command.Activate activate) {
        phase = Phase.ACTIVE;
        writes.begin(takeover.end().seq() + 1);
        forgetDropped(); // the reply to the activation may list fewer mirrors than the grant
        for (MirrorSession session : state.sessions()) {
            if (!state.member(session) || !session.ready()) {
                session.reset(state.now());
            } else if (session.acked() >= writes.committed()
                    && (activate.lossy() || !session.suspect())) {
                session.trusted();
                clearStaleBlocks(session, takeover.end());
                sendRoster(session);
            } else {
                memberReconnected(session); // its session broke during the proposal
            }
        }
        state.port.noted(
                new Note.ExtentActivated(
                        state.extent(),
                        state.epoch,
                        activate.firstSeq(),
                        activate.lossy() && state.row().lossUntold()));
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

    private void sendRoster(MirrorSession member) {
        state.send(member, new MirrorRequest.Member(state.roster()));
    }

    /**
     * Clears a member's list of stale blocks, because a member's content at activation is by
     * definition the extent's content. Only blocks that a {@link ForcedPromotion} could not read
     * can still be on that list.
     */
    private void clearStaleBlocks(MirrorSession member, Position last) {
        if (!member.stale().isEmpty()) {
            long id = state.nextRequest();
            state.send(member, new MirrorRequest.StartResync(id, last, new BlockSet()));
        }
    }

    /** Called periodically, and after a link, the placement or the in-sync set has changed. */
    void tick() {
        switch (phase) {
            case TAKING_OVER -> {
                takeover.advance();
                renewIf(!takeover.proposed());
                takeover.overdueAndOptional().ifPresent(this::serveUnconfirmed);
            }
            case ACTIVE -> {
                if (membership.allMustLeave()) {
                    // Step down: the takeover of the next epoch chooses the mirror to continue
                    // with, and never reuses a position (P5).
                    stepDown("every in-sync mirror failed or lost unflushed data");
                    return;
                }
                admission.tick();
                fenceAgain();
                if (writes.inFlight() || reads.inFlight() || flushes.inFlight()) {
                    state.used();
                }
                renewIf(needsReadLeases());
                inheritance.ifPresent(Inheritance::advance);
                reads.tick();
                repair.tick();
                checkBeforeRetiring();
                membership.removeIfDue();
                eachResync(this::watch);
                settle();
                quiescent = renewals.idle() && !resyncing() && !avoidance.pausesResyncs();
            }
            case DOWN -> {}
        }
    }

    private void checkBeforeRetiring() {
        boolean needed = state.retirementDue() && !state.hasVerifiedMember();
        if (!needed) {
            admission.releaseCheck();
        }
        retirementCheck.ifPresent(_ -> budget.ends());
        retirementCheck =
                needed && admission.mayCheck()
                        ? retirementCheck
                                .filter(RetirementCheck::valid)
                                .or(() ->
                                        RetirementCheck.begin(
                                                state, writes, repair, budget, throttle))
                        : Optional.empty();
        retirementCheck.ifPresent(_ -> budget.begins());
        retirementCheck.ifPresent(RetirementCheck::advance);
        retirementCheck.flatMap(RetirementCheck::remaining).ifPresent(admission::checks);
    }

    private void watch(Resync resync) {
        if (resync.outOfSpace()) {
            membership.foundFull(resync.target());
            admission.release(resync.target());
            resync.target().failed(state.now());
            sessionEnded(resync.target());
        } else if (resync.postponed() || resync.stalled()) {
            if (!resync.postponed() && avoidance.keepsOut(resync.target())) {
                avoidance.pauseResyncs();
                admission.release(resync.target());
            }
            resync.target().reset(state.now());
            sessionEnded(resync.target());
        } else {
            resync.timeOutFetches();
            resync.renewPermit();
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
                    && (session.state() == MirrorSession.State.NONE || retry)
                    && (state.required(session)
                            || (avoidance.mayResync(session)
                                    && admission.mayStart(session, writes.lastSeq() == 0)))) {
                state.fence(session);
            }
        }
    }

    private boolean needsReadLeases() {
        return state.inUse()
                || resyncing()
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

    void releasePermits() {
        admission.releaseAll();
    }

    /** Steps down and returns the read leases, so that a successor need not wait for them. */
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
