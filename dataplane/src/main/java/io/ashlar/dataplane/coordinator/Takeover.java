package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.Rollback;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recovers an extent for a new coordinator, from the grant of the lease until the extent may serve
 * requests (protocol.md, "Takeover").
 *
 * <ol>
 *   <li>Fence the in-sync mirrors, so that they reject earlier coordinators.
 *   <li>Choose the mirrors to keep: those that have replied and have not lost data.
 *   <li>Bring all kept mirrors up to date with the most advanced one, by replaying the changes that
 *       they lack. Each change keeps its original epoch and sequence number (hazard H12).
 *   <li>Ask the metadata group to put the extent into service with the kept mirrors, by proposing
 *       {@code Activate}.
 * </ol>
 *
 * <p>If the metadata group does not answer the proposal, an extent whose mirrors were all kept
 * starts to serve without the answer (guarantee P9, hazard H37).
 *
 * <p>A crash before the proposal commits is harmless. If the session with a kept mirror breaks, the
 * takeover restarts at step 1 in the same epoch. Before an unresponsive mirror is dropped from the
 * in-sync set, the kept mirrors must reply once more. They may have died while the takeover was
 * waiting, and the unresponsive mirror would then be the only good copy (hazard H22).
 *
 * <p>An operator can force the extent to continue from a chosen mirror, even if other mirrors hold
 * newer data (guarantee P6). The in-sync set then names the chosen mirror. Before step 4, {@link
 * ForcedPromotion} makes that mirror's data the extent's content. The mirrors that were not chosen
 * may have granted read leases to the previous coordinator, so the takeover also waits until those
 * leases have expired.
 */
final class Takeover {

    private enum Phase {
        FENCING,
        ROLLING,
        PROMOTING,
        ACTIVATING
    }

    /** How long clients wait for the answer to an activation that is not needed for safety. */
    private static final long ACTIVATION_TIMEOUT = Duration.ofMillis(200).toNanos();

    private final ExtentState state;
    private Phase phase = Phase.FENCING;

    /** When the lease was granted. */
    private final long startedAt;

    /** The mirrors to keep. They are chosen again after a session breaks. */
    private List<MirrorSession> keep = List.of();

    /** The highest position among the kept mirrors. */
    private Position end = Position.START;

    /** Whether unflushed writes may have been lost. */
    private boolean lossy;

    /** After an operator's override, the promotion of each kept mirror. */
    private List<ForcedPromotion> promotions = List.of();

    /** The id of the last {@code ReadTail}. */
    private long tailRequest;

    /** The mirror that has yet to answer the last {@code ReadTail}. */
    private Optional<MirrorSession> tailSource = Optional.empty();

    /** The last seq that was replayed to the lagging mirrors. */
    private long tailSentTo;

    /** Mirrors that lack committed changes: they have lost writes without knowing it (H24). */
    private final Set<MirrorId> lostWrites = new HashSet<>();

    /**
     * When {@link #keep} was chosen. The kept mirrors must reply after this time before other
     * members are dropped (H22).
     */
    private long decidedAt;

    /** When rolling forward last made progress. */
    private long rolledAt;

    /** The proposed activation. */
    private Optional<Command.Activate> proposal = Optional.empty();

    private long proposedAt;

    /** Members that the proposed activation drops. */
    private final Map<MirrorId, LeaveReason> leftBehind = new LinkedHashMap<>();

    Takeover(ExtentState state) {
        this.state = state;
        this.startedAt = state.now();
    }

    /** The position of the last change before this epoch. */
    Position end() {
        return end;
    }

    /** Whether the activation has been proposed. */
    boolean proposed() {
        return phase == Phase.ACTIVATING;
    }

    /**
     * Returns the proposed activation if its answer is overdue and the extent may serve without it.
     *
     * <p>An activation records which mirrors were dropped, that writes were lost, that the mirrors
     * exist, and where a mirror that was not kept diverges. None of this applies if every mirror of
     * an existing extent is kept, and all have the same changes (H37).
     */
    Optional<Command.Activate> overdueAndOptional() {
        ExtentRow row = state.row();
        return proposal.filter(_ ->
                state.now() - proposedAt > ACTIVATION_TIMEOUT
                        && !lossy
                        && !row.history().isEmpty()
                        && end.epoch() < state.epoch
                        && keep.size() == row.mirrors().size()
                        && keep.stream().allMatch(this::upToDate));
    }

    private boolean upToDate(MirrorSession session) {
        return session.ready()
                && mayBeTrusted(session)
                && session.stale().isEmpty()
                && session.acked() == end.seq();
    }

    /** Fences members that have no session, and advances the current phase. */
    void advance() {
        for (MirrorSession session : state.sessions()) {
            boolean retry =
                    session.state() == MirrorSession.State.FAILED
                            && session.inStateFor(state.now()) > state.timing.term();
            if (state.member(session)
                    && session.linkUp()
                    && (session.state() == MirrorSession.State.NONE || retry)) {
                state.fence(session);
            }
        }
        switch (phase) {
            case FENCING -> chooseKeep();
            case ROLLING -> {
                finishRolling();
                fenceSilentAgain();
                excludeHungMirror();
            }
            case PROMOTING -> finishPromotion();
            case ACTIVATING -> {}
        }
    }

    /**
     * Restarts the takeover with new sessions after the session with a kept mirror broke. All kept
     * mirrors are fenced again, because the positions that they reported are outdated once changes
     * were replayed to them. Nothing happens after the activation was proposed, because a proposal
     * cannot be withdrawn.
     */
    void broken(MirrorSession session) {
        boolean inFlight = phase == Phase.ROLLING || phase == Phase.PROMOTING;
        if (inFlight && keep.contains(session)) {
            phase = Phase.FENCING;
            // A failed mirror is not fenced again yet, so the others can proceed without it.
            keep.stream()
                    .filter(other -> other.state() != MirrorSession.State.FAILED)
                    .forEach(other -> other.reset(state.now()));
        }
    }

    private void chooseKeep() {
        List<MirrorSession> answered = new ArrayList<>();
        List<MirrorSession> trusted = new ArrayList<>();
        boolean mayStillAnswer = false;
        for (MirrorSession session : state.sessions()) {
            if (!state.member(session)) {
                continue;
            }
            if (session.ready()) {
                answered.add(session);
                if (mayBeTrusted(session)) {
                    trusted.add(session);
                }
            } else {
                mayStillAnswer |= state.detector.mayStillAnswer(session, startedAt);
            }
        }
        Comparator<MirrorSession> byPosition = Comparator.comparing(MirrorSession::last);
        if (!trusted.isEmpty() && !mayStillAnswer) {
            lossy = false;
            roll(trusted, trusted.stream().max(byPosition).orElseThrow());
        } else if (trusted.isEmpty()
                && answered.size() == state.row().inSync().size()
                && !answered.isEmpty()) {
            // All members lost power (P5): the one with the highest position continues alone. If
            // all were rolled back, only an operator may give up the flushed data (P6).
            answered.stream()
                    .filter(session -> !rolledBack(session))
                    .max(byPosition)
                    .ifPresent(best -> {
                        lossy = true;
                        roll(List.of(best), best);
                    });
        }
        // Otherwise wait: a silent member may hold the only copy of some writes (P6).
    }

    private boolean mayBeTrusted(MirrorSession session) {
        return !session.suspect() && !lostWrites.contains(session.mirror()) && !rolledBack(session);
    }

    /** Whether the metadata records a later state than the mirror has (H33). */
    private boolean rolledBack(MirrorSession session) {
        ExtentRow row = state.row();
        return row.rolledBack().contains(session.mirror())
                || Rollback.lacksFlushedData(session.last(), session.stale(), row.flushed());
    }

    /**
     * Handles a request that a mirror rejected, and returns true if it was the {@code ReadTail}. A
     * mirror rejects that request if it no longer keeps the changes, and it keeps each change until
     * the change is committed. So the rejecting mirror is healthy, and the mirrors that lack the
     * committed changes have lost them. Without this rule the healthy mirror would count as failed,
     * and the one that lost writes would continue alone (P5, H24).
     */
    boolean refusesTail(MirrorSession session) {
        boolean refuses = phase == Phase.ROLLING && tailSource.filter(session::equals).isPresent();
        if (refuses) {
            long lowest = keep.stream().mapToLong(MirrorSession::acked).min().orElse(end.seq());
            keep.stream()
                    .filter(kept -> kept.acked() == lowest)
                    .forEach(kept -> lostWrites.add(kept.mirror()));
        }
        return refuses;
    }

    private void roll(List<MirrorSession> chosen, MirrorSession source) {
        keep = chosen;
        end = source.last();
        decidedAt = state.now();
        rolledAt = decidedAt;
        tailSource = Optional.empty();
        phase = Phase.ROLLING;
        keep.forEach(session -> session.startedAt(session.last().seq()));
        if (excludesMembers()) {
            keep.forEach(session -> state.ask(session, 0));
        }
        readTail();
        finishRolling();
    }

    private void readTail() {
        long lowest = keep.stream().mapToLong(MirrorSession::acked).min().orElse(end.seq());
        if (lowest < end.seq()) {
            MirrorSession source =
                    keep.stream().filter(p -> p.last().equals(end)).findFirst().orElseThrow();
            tailRequest = state.nextRequest();
            tailSource = Optional.of(source);
            state.send(source, new MirrorRequest.ReadTail(tailRequest, lowest + 1, end.seq()));
        }
    }

    /** Handles any reply that arrives during the takeover. */
    void received(MirrorReply reply) {
        if (reply instanceof MirrorReply.Tail tail) {
            received(tail);
        } else if (phase == Phase.PROMOTING) {
            promotions.forEach(promotion -> promotion.received(reply));
            finishPromotion();
        }
    }

    private void received(MirrorReply.Tail tail) {
        if (phase != Phase.ROLLING || tail.id() != tailRequest) {
            return;
        }
        tailSource = Optional.empty();
        rolledAt = state.now();
        for (JournalRecord.Write record : tail.records()) {
            for (MirrorSession session : keep) {
                if (record.position().seq() > session.acked()) {
                    state.send(session, new MirrorRequest.Write(record));
                }
            }
        }
        tailSentTo = tail.records().getLast().position().seq();
    }

    void written() {
        if (phase != Phase.ROLLING) {
            return;
        }
        rolledAt = state.now();
        long lowest = keep.stream().mapToLong(MirrorSession::acked).min().orElse(end.seq());
        if (lowest == tailSentTo && lowest < end.seq()) {
            readTail();
        }
        finishRolling();
    }

    /** Treats a mirror that fell silent after the fence like one that never answered it. */
    private void fenceSilentAgain() {
        if (phase == Phase.ROLLING && keep.size() > 1) {
            keep.stream()
                    .filter(state.detector::silentInTakeover)
                    .findFirst()
                    .ifPresent(this::broken);
        }
    }

    /**
     * Excludes a mirror that has made no progress within the slow limit, provided that other
     * mirrors remain. A mirror's disk may hang while the mirror still answers heartbeats. No
     * acknowledged write is lost: a change that only this mirror holds was never acknowledged.
     */
    private void excludeHungMirror() {
        if (phase != Phase.ROLLING
                || keep.size() < 2
                || rolledAt - state.detector.slowSince() >= 0) {
            return;
        }
        MirrorSession laggard =
                keep.stream().min(Comparator.comparingLong(MirrorSession::acked)).orElseThrow();
        MirrorSession hung = tailSource.orElse(laggard);
        hung.failed(state.now());
        broken(hung);
    }

    private boolean excludesMembers() {
        return keep.size() < state.row().inSync().size();
    }

    /** Called when a mirror has renewed its read lease. */
    void readLeaseRenewed() {
        finishRolling();
    }

    private void finishRolling() {
        if (phase != Phase.ROLLING
                || keep.stream().anyMatch(p -> p.acked() < end.seq())
                || (excludesMembers()
                        && keep.stream().anyMatch(p -> !p.answeredSince(decidedAt)))) {
            return;
        }
        if (!state.row().overridden()) {
            activate(end.seq() + 1);
            return;
        }
        phase = Phase.PROMOTING;
        lossy = true;
        promotions = keep.stream().map(p -> new ForcedPromotion(state, p, end)).toList();
        promotions.forEach(ForcedPromotion::begin);
    }

    private void finishPromotion() {
        boolean readLeasesExpired = state.now() - startedAt > state.timing.term();
        if (readLeasesExpired && promotions.stream().allMatch(ForcedPromotion::done)) {
            // The new epoch starts at the seq where the promoted mirror diverged from the extent's
            // history. The mirror's later changes become the extent's content, but no other mirror
            // has them (H11). If a stale block kept its old seq, the epoch starts at seq 1 and so
            // forces a full resync, because each mirror may hold a different version of that block
            // (H23).
            activate(
                    promotions.stream().allMatch(ForcedPromotion::complete)
                            ? SharedHistory.lastShared(end, state.row().history()) + 1
                            : 1);
        }
    }

    private void activate(long firstSeq) {
        phase = Phase.ACTIVATING;
        List<MirrorId> kept = keep.stream().map(MirrorSession::mirror).toList();
        for (MirrorSession session : state.sessions()) {
            if (state.member(session) && !keep.contains(session)) {
                leftBehind.put(session.mirror(), whyLeft(session));
            }
        }
        Command.Activate activate =
                new Command.Activate(
                        state.extent(),
                        state.epoch,
                        state.row().setVersion(),
                        kept,
                        firstSeq,
                        lossy);
        proposal = Optional.of(activate);
        proposedAt = state.now();
        state.port.propose(activate);
    }

    private LeaveReason whyLeft(MirrorSession session) {
        if (session.ready() && rolledBack(session)) {
            return LeaveReason.ROLLED_BACK;
        }
        return switch (session.state()) {
            case NONE -> LeaveReason.UNREACHABLE;
            case FENCING -> LeaveReason.SILENT;
            case FAILED -> LeaveReason.REFUSES;
            case READY ->
                    mayBeTrusted(session)
                            ? LeaveReason.SILENT
                            : LeaveReason.LOST; // replied too late
        };
    }

    /** The members that the activation excludes, with the reasons. */
    Map<MirrorId, LeaveReason> leftBehind() {
        return leftBehind;
    }
}
