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
 * 4 it is made whole ({@link Adoption}), and promises that those who count no longer may have given
 * to an earlier coordinator run out.
 */
final class Takeover {

    private enum Phase {
        FENCING,
        ROLLING,
        ADOPTING,
        ACTIVATING
    }

    private final ExtentState state;
    private Phase phase = Phase.FENCING;

    /** When the lease was granted. */
    private final long startedAt;

    /** Who goes on; chosen anew after a session broke. */
    private List<Peer> keep = List.of();

    /** The furthest position among them. */
    private Position end = Position.START;

    /** Whether unflushed writes may be gone. */
    private boolean lossy;

    /** One for each kept mirror, after an override. */
    private List<Adoption> adoptions = List.of();

    /** The id of the last {@code ReadTail}. */
    private long tailRequest;

    /** Who has yet to answer it. */
    private Optional<Peer> tailSource = Optional.empty();

    /** The last seq of the tail that was passed on. */
    private long tailSentTo;

    /**
     * Who lacks what every in-sync mirror had acknowledged: it has lost that, and does not know.
     */
    private final Set<MirrorId> forgetful = new HashSet<>();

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
        for (Peer peer : state.peers()) {
            boolean retry =
                    peer.state() == Peer.State.FAILED
                            && peer.inStateFor(state.now()) > state.timing.term();
            if (state.member(peer) && peer.linkUp() && (peer.state() == Peer.State.NONE || retry)) {
                state.fence(peer);
            }
        }
        switch (phase) {
            case FENCING -> chooseKeep();
            case ROLLING -> {
                finishRolling();
                fenceSilentAgain();
                leaveHungBehind();
            }
            case ADOPTING -> finishAdopting();
            case ACTIVATING -> {}
        }
    }

    /**
     * A session broke. What was begun begins again with new sessions for all: what a mirror said of
     * its last position is no longer so once it was sent tail records. A proposal cannot be taken
     * back.
     */
    void broken(Peer peer) {
        boolean underWay = phase == Phase.ROLLING || phase == Phase.ADOPTING;
        if (underWay && keep.contains(peer)) {
            phase = Phase.FENCING;
            // One that refuses is left alone for a while, so that the others can go on without it.
            keep.stream()
                    .filter(other -> other.state() != Peer.State.FAILED)
                    .forEach(other -> other.reset(state.now()));
        }
    }

    private void chooseKeep() {
        List<Peer> answered = new ArrayList<>();
        List<Peer> trusted = new ArrayList<>();
        boolean mayStillAnswer = false;
        for (Peer peer : state.peers()) {
            if (!state.member(peer)) {
                continue;
            }
            if (peer.ready()) {
                answered.add(peer);
                if (mayBeTrusted(peer)) {
                    trusted.add(peer);
                }
            } else {
                mayStillAnswer |= state.detector.mayStillAnswer(peer, startedAt);
            }
        }
        Comparator<Peer> byPosition = Comparator.comparing(Peer::last);
        if (!trusted.isEmpty() && !mayStillAnswer) {
            lossy = false;
            roll(trusted, trusted.stream().max(byPosition).orElseThrow());
        } else if (trusted.isEmpty()
                && answered.size() == state.row().inSync().size()
                && !answered.isEmpty()) {
            // The power of them all was lost (P5): the one that holds most goes on, alone.
            // If all were rolled back, only an operator can give up the flushed data (P6).
            answered.stream()
                    .filter(peer -> !rolledBack(peer))
                    .max(byPosition)
                    .ifPresent(best -> {
                        lossy = true;
                        roll(List.of(best), best);
                    });
        }
        // else: wait. A silent member may hold what no other does, and only it (P6).
    }

    private boolean mayBeTrusted(Peer peer) {
        return !peer.suspect() && !forgetful.contains(peer.mirror()) && !rolledBack(peer);
    }

    /** Whether the tables know of a later state than the mirror has (H33). */
    private boolean rolledBack(Peer peer) {
        ExtentRow row = state.row();
        return row.rolledBack().contains(peer.mirror())
                || Rollback.lacksFlushedData(peer.last(), peer.stale(), row.flushed());
    }

    /**
     * A mirror refused a request. True if that was for changes that it does not keep: a mirror
     * keeps a change until every in-sync mirror has it, so it is well, and those that lack the
     * change have lost it. Without this rule the healthy would count as refusing, and the one that
     * lost writes would go on alone (P5).
     */
    boolean refusesTail(Peer peer) {
        boolean refuses = phase == Phase.ROLLING && tailSource.filter(peer::equals).isPresent();
        if (refuses) {
            long lowest = keep.stream().mapToLong(Peer::acked).min().orElse(end.seq());
            keep.stream()
                    .filter(kept -> kept.acked() == lowest)
                    .forEach(kept -> forgetful.add(kept.mirror()));
        }
        return refuses;
    }

    private void roll(List<Peer> chosen, Peer source) {
        keep = chosen;
        end = source.last();
        decidedAt = state.now();
        rolledAt = decidedAt;
        tailSource = Optional.empty();
        phase = Phase.ROLLING;
        keep.forEach(peer -> peer.startedAt(peer.last().seq()));
        if (leavesSomebody()) {
            keep.forEach(peer -> state.ask(peer, 0));
        }
        readTail();
        finishRolling();
    }

    private void readTail() {
        long lowest = keep.stream().mapToLong(Peer::acked).min().orElse(end.seq());
        if (lowest < end.seq()) {
            Peer source = keep.stream().filter(p -> p.last().equals(end)).findFirst().orElseThrow();
            tailRequest = state.nextRequest();
            tailSource = Optional.of(source);
            state.send(source, new MirrorRequest.ReadTail(tailRequest, lowest + 1, end.seq()));
        }
    }

    /** An answer to a takeover's request, or to nobody's. */
    void received(MirrorReply reply) {
        if (reply instanceof MirrorReply.Tail tail) {
            received(tail);
        } else if (phase == Phase.ADOPTING) {
            adoptions.forEach(adoption -> adoption.received(reply));
            finishAdopting();
        }
    }

    private void received(MirrorReply.Tail tail) {
        if (phase != Phase.ROLLING || tail.id() != tailRequest) {
            return;
        }
        tailSource = Optional.empty();
        rolledAt = state.now();
        for (JournalRecord.Write record : tail.records()) {
            for (Peer peer : keep) {
                if (record.position().seq() > peer.acked()) {
                    state.send(peer, new MirrorRequest.Write(record));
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
        long lowest = keep.stream().mapToLong(Peer::acked).min().orElse(end.seq());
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
    private void leaveHungBehind() {
        if (phase != Phase.ROLLING
                || keep.size() < 2
                || rolledAt - state.detector.slowSince() >= 0) {
            return;
        }
        Peer laggard = keep.stream().min(Comparator.comparingLong(Peer::acked)).orElseThrow();
        Peer hung = tailSource.orElse(laggard);
        hung.failed(state.now());
        broken(hung);
    }

    private boolean leavesSomebody() {
        return keep.size() < state.row().inSync().size();
    }

    /** A mirror has renewed its promise. */
    void heard() {
        finishRolling();
    }

    private void finishRolling() {
        if (phase != Phase.ROLLING
                || keep.stream().anyMatch(p -> p.acked() < end.seq())
                || (leavesSomebody() && keep.stream().anyMatch(p -> !p.heardSince(decidedAt)))) {
            return;
        }
        if (!state.row().overridden()) {
            activate(end.seq() + 1);
            return;
        }
        phase = Phase.ADOPTING;
        lossy = true;
        adoptions = keep.stream().map(p -> new Adoption(state, p, end)).toList();
        adoptions.forEach(Adoption::begin);
    }

    private void finishAdopting() {
        boolean promisesOver = state.now() - startedAt > state.timing.term();
        if (promisesOver && adoptions.stream().allMatch(Adoption::done)) {
            // What the mirror wrote of its own after it had left the extent's history is no part of
            // what it shares with the others, though it is what the extent holds from now on (H11).
            // With a block that does not count as changed it shares nothing: others may hold it
            // as of any change, each as of another.
            activate(
                    adoptions.stream().allMatch(Adoption::complete)
                            ? SharedHistory.lastShared(end, state.row().history()) + 1
                            : 1);
        }
    }

    private void activate(long firstSeq) {
        phase = Phase.ACTIVATING;
        List<MirrorId> kept = keep.stream().map(Peer::mirror).toList();
        for (Peer peer : state.peers()) {
            if (state.member(peer) && !keep.contains(peer)) {
                leftBehind.put(peer.mirror(), whyLeft(peer));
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

    private LeaveReason whyLeft(Peer peer) {
        if (peer.ready() && rolledBack(peer)) {
            return LeaveReason.ROLLED_BACK;
        }
        return switch (peer.state()) {
            case NONE -> LeaveReason.UNREACHABLE;
            case FENCING -> LeaveReason.SILENT;
            case FAILED -> LeaveReason.REFUSES;
            case READY -> mayBeTrusted(peer) ? LeaveReason.SILENT : LeaveReason.LOST; // too late
        };
    }

    /** Who was in sync and is not kept. */
    Map<MirrorId, LeaveReason> leftBehind() {
        return leftBehind;
    }
}
