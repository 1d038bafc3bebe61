package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.Rollback;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * From the grant to the activation (protocol.md, "Takeover"): 1. fence the in-sync mirrors; 2. keep
 * those that may be trusted; 3. roll them forward to the highest position among them by replaying
 * tail records under their original positions (H12); 4. propose {@code Activate}. A crash anywhere
 * before it commits has changed nothing; a session that breaks on the way begins again at 1, in the
 * same epoch. Who is left behind is left behind on the word of those who are kept, given after that
 * was decided: one that answered the fence may have gone for good while others were waited for.
 *
 * <p>After an operator's override (P6) the set is who goes on, whatever others hold: between 3 and
 * 4 it is made whole ({@link ForcedPromotion}), and promises that those who count no longer may
 * have given to an earlier coordinator run out.
 */
final class Takeover {

    private enum Phase {
        FENCING,
        ROLLING,
        PROMOTING,
        ACTIVATING
    }

    private final ExtentState state;
    private Phase phase = Phase.FENCING;

    /** When the lease was granted. */
    private final long startedAt;

    /** Who goes on; chosen anew after a session broke. */
    private List<MirrorSession> keep = List.of();

    /** The furthest position among them. */
    private Position end = Position.START;

    /** Whether unflushed writes may be gone. */
    private boolean lossy;

    /** One for each kept mirror, after an override. */
    private List<ForcedPromotion> promotions = List.of();

    /** The id of the last {@code ReadTail}. */
    private long tailRequest;

    /** Who has yet to answer it. */
    private Optional<MirrorSession> tailSource = Optional.empty();

    /** The last seq of the tail that was passed on. */
    private long tailSentTo;

    /**
     * Who lacks what every in-sync mirror had acknowledged: it has lost that, and does not know.
     */
    private final Set<MirrorId> lostWrites = new HashSet<>();

    /** When {@link #keep} was chosen: only later answers count (H22). */
    private long decidedAt;

    /** When rolling forward last made progress. */
    private long rolledAt;

    /** Members that the proposed activation drops. */
    private final Map<MirrorId, LeaveReason> leftBehind = new LinkedHashMap<>();

    Takeover(ExtentState state) {
        this.state = state;
        this.startedAt = state.now();
    }

    /** Position of the last change before this epoch. */
    Position end() {
        return end;
    }

    /** Whether it only waits for the metadata group. */
    boolean proposed() {
        return phase == Phase.ACTIVATING;
    }

    /** Sends what can be sent, decides what can be decided. */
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
     * A session broke. What was begun begins again with new sessions for all: what a mirror said of
     * its last position is no longer so once it was sent tail records. A proposal cannot be taken
     * back.
     */
    void broken(MirrorSession session) {
        boolean inFlight = phase == Phase.ROLLING || phase == Phase.PROMOTING;
        if (inFlight && keep.contains(session)) {
            phase = Phase.FENCING;
            // One that refuses is left alone for a while, so that the others can go on without it.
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
            // The power of them all was lost (P5): the one that holds most goes on, alone.
            // If all were rolled back, only an operator can give up the flushed data (P6).
            answered.stream()
                    .filter(session -> !rolledBack(session))
                    .max(byPosition)
                    .ifPresent(best -> {
                        lossy = true;
                        roll(List.of(best), best);
                    });
        }
        // else: wait. A silent member may hold what no other does, and only it (P6).
    }

    private boolean mayBeTrusted(MirrorSession session) {
        return !session.suspect() && !lostWrites.contains(session.mirror()) && !rolledBack(session);
    }

    /** Whether the tables know of a later state than the mirror has (H33). */
    private boolean rolledBack(MirrorSession session) {
        ExtentRow row = state.row();
        return row.rolledBack().contains(session.mirror())
                || Rollback.lacksFlushedData(session.last(), session.stale(), row.flushed());
    }

    /**
     * A mirror refused a request. True if that was for changes that it does not keep: a mirror
     * keeps a change until every in-sync mirror has it, so it is well, and those that lack the
     * change have lost it. Without this rule the healthy would count as refusing, and the one that
     * lost writes would go on alone (P5).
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

    /** An answer to a takeover's request, or to nobody's. */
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

    /** One that has answered the fence and nothing since is waited for like one that has not. */
    private void fenceSilentAgain() {
        if (phase == Phase.ROLLING && keep.size() > 1) {
            keep.stream()
                    .filter(state.detector::silentInTakeover)
                    .findFirst()
                    .ifPresent(this::broken);
        }
    }

    /**
     * A mirror answers for itself while its disk hangs. Who has not moved for so long counts as one
     * that did not answer the fence, if there are others: what it alone holds was never
     * acknowledged.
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

    /** A mirror has renewed its promise. */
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
            // What the mirror wrote of its own after it had left the extent's history is no part of
            // what it shares with the others, though it is what the extent holds from now on (H11).
            // With a block that does not count as changed it shares nothing: others may hold it
            // as of any change, each as of another.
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
        state.port.propose(
                new Command.Activate(
                        state.extent(),
                        state.epoch,
                        state.row().setVersion(),
                        kept,
                        firstSeq,
                        lossy));
    }

    private LeaveReason whyLeft(MirrorSession session) {
        if (session.ready() && rolledBack(session)) {
            return LeaveReason.ROLLED_BACK;
        }
        return switch (session.state()) {
            case NONE -> LeaveReason.UNREACHABLE;
            case FENCING -> LeaveReason.SILENT;
            case FAILED -> LeaveReason.REFUSES;
            case READY -> mayBeTrusted(session) ? LeaveReason.SILENT : LeaveReason.LOST; // too late
        };
    }

    /** Who was in sync and is not kept. */
    Map<MirrorId, LeaveReason> leftBehind() {
        return leftBehind;
    }
}
