package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who is in sync: proposes the removal of a member that is gone, stalled or slow, and the addition
 * of one that has caught up; one proposal at a time (protocol.md, "Who is in sync", H1, H20).
 */
final class Membership {

    /** A mirror whose device is full, or that was gone, rests so long, then twice as long. */
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);

    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    private final ExtentState state;
    private final Writes writes;
    private final Flushes flushes;
    private final SlowMirrors slow = new SlowMirrors();
    private final MirrorBackoff full = new MirrorBackoff(INITIAL_BACKOFF, MAX_BACKOFF);

    /** Clients wait at each break of a link that comes and goes. */
    private final MirrorBackoff gone = new MirrorBackoff(INITIAL_BACKOFF, MAX_BACKOFF);

    private final Set<MirrorId> lost = new HashSet<>();
    private Command.@Nullable MemberChange proposed;

    /** Members that are to be removed when others have been heard, until the reason is gone. */
    private final Map<MirrorId, Due> leaving = new HashMap<>();

    /** Why, and since when nothing else was in the way. */
    private record Due(LeaveReason why, long since) {}

    Membership(ExtentState state, Writes writes, Flushes flushes) {
        this.state = state;
        this.writes = writes;
        this.flushes = flushes;
    }

    /** A member's device lost data or refuses: it has to leave, whatever its link says. */
    void mustLeave(MirrorSession session) {
        lost.add(session.mirror());
    }

    /** A mirror's device refused what it was sent for want of room. */
    void foundFull(MirrorSession session) {
        if (full.begin(session.mirror(), state.now())) {
            state.port.noted(new Note.MirrorFull(state.extent(), session.mirror()));
        }
    }

    /** Whether one whose device was full may be tried again. */
    boolean mayTry(MirrorSession session) {
        return full.over(session.mirror(), state.now());
    }

    /** Whether nobody is left who could go on alone. */
    boolean allMustLeave() {
        return state.required().stream().allMatch(session -> lost.contains(session.mirror()));
    }

    /**
     * Whether a target that has caught up may join: one that was slow, or gone again and again, has
     * to rest.
     */
    boolean mayJoin(MirrorSession target, long laggedAt) {
        return proposed == null
                && gone.over(target.mirror(), state.now())
                && slow.mayJoin(target.mirror(), laggedAt, state.now());
    }

    boolean busy() {
        return proposed != null;
    }

    /** Proposes to add a target that is ready and promised. */
    void add(MirrorSession target) {
        propose(
                new Command.AddMember(
                        state.extent(), state.epoch, state.row().setVersion(), target.mirror()));
    }

    /**
     * Proposes at most one removal, if one is due and safe: on the word of those who remain, given
     * after the reason arose. What they had said before may be what the last of them said.
     */
    void removeIfDue() {
        if (!mayRemove()) {
            return;
        }
        for (MirrorSession session : state.required()) {
            Optional<LeaveReason> why =
                    state.member(session) ? whyRemove(session) : Optional.<LeaveReason>empty();
            if (why.isEmpty()) {
                leaving.remove(session.mirror());
                continue;
            }
            if (!othersHoldEverything(session, why.get())) {
                continue;
            }
            Due due = leaving.get(session.mirror());
            if (due == null || due.why() != why.get()) {
                leaving.put(session.mirror(), new Due(why.get(), state.now()));
                others(session)
                        .filter(MirrorSession::ready)
                        .forEach(o -> state.ask(o, writes.committed()));
            } else if (others(session).anyMatch(other -> remains(other, due))) {
                remove(session, due.why());
                return;
            }
        }
    }

    private boolean mayRemove() {
        return proposed == null && state.row().inSync().size() > 1;
    }

    /** Whether a member is to leave, for which the others' promises must hold. */
    boolean removalDue() {
        return mayRemove()
                && state.required().stream().anyMatch(session -> whyRemove(session).isPresent());
    }

    /** A mirror has renewed its promise: a removal may have waited for it. */
    void readLeaseRenewed() {
        if (!leaving.isEmpty()) {
            removeIfDue();
        }
    }

    private Stream<MirrorSession> others(MirrorSession leaver) {
        return state.required().stream().filter(session -> session != leaver);
    }

    private boolean remains(MirrorSession session, Due due) {
        return state.member(session)
                && holdsEverything(session, due.why())
                && session.answeredSince(due.since());
    }

    private void remove(MirrorSession session, LeaveReason why) {
        if (why == LeaveReason.SLOW) {
            slow.removed(session.mirror(), state.now());
        }
        if (why == LeaveReason.UNREACHABLE || why == LeaveReason.SILENT) {
            gone.begin(session.mirror(), state.now());
        }
        state.port.noted(
                new Note.RemovalProposed(
                        state.extent(),
                        session.mirror(),
                        why.text(),
                        why == LeaveReason.SLOW,
                        why == LeaveReason.RETIRING));
        propose(
                new Command.RemoveMember(
                        state.extent(), state.epoch, state.row().setVersion(), session.mirror()));
    }

    private Optional<LeaveReason> whyRemove(MirrorSession session) {
        if (lost.contains(session.mirror())) {
            return Optional.of(LeaveReason.LOST);
        }
        return switch (session.state()) {
            case NONE ->
                    state.detector.unreachable(session)
                            ? Optional.of(LeaveReason.UNREACHABLE)
                            : Optional.empty();
            case FENCING ->
                    state.detector.silent(session)
                            ? Optional.of(LeaveReason.SILENT)
                            : Optional.empty();
            case FAILED -> Optional.of(LeaveReason.REFUSES);
            case READY -> {
                if (state.detector.silent(session)) {
                    yield Optional.of(LeaveReason.SILENT);
                }
                if (slow(session)) {
                    yield Optional.of(LeaveReason.SLOW);
                }
                // Only when its replacement is in sync: a move never lowers redundancy.
                yield state.retiring(session) && state.enoughNonRetiring()
                        ? Optional.of(LeaveReason.RETIRING)
                        : Optional.empty();
            }
        };
    }

    /** Slowness alone never takes a volume below its policy. */
    private boolean slow(MirrorSession session) {
        if (state.row().inSync().size() <= state.policy.minInSync()) {
            return false;
        }
        long then = state.detector.slowSince();
        return writes.lacksSince(session) - then < 0 || flushes.waitsSince(session, then);
    }

    /**
     * If nobody who remains can be shown to hold every open write, the one to go might be the one
     * that was right (H20). Others that are due to leave themselves are no reason to keep it: two
     * mirrors lost at once would else keep each other in the set for ever.
     */
    private boolean othersHoldEverything(MirrorSession leaving, LeaveReason why) {
        boolean someoneDoes = false;
        for (MirrorSession session : state.required()) {
            if (session == leaving) {
                continue;
            }
            if (holdsEverything(session, why)) {
                someoneDoes |= state.member(session); // one that joins may yet fail to
            } else if (!state.member(session) || whyRemove(session).isEmpty()) {
                return false;
            }
        }
        return someoneDoes;
    }

    /** Its promise holds: after a sleep of this coordinator it has been heard again. */
    private boolean holdsEverything(MirrorSession session, LeaveReason why) {
        return session.ready()
                && !session.suspect()
                && (why == LeaveReason.RETIRING ? keepsUp(session) : writes.hasAll(session))
                && session.readLeaseValid(state.now())
                && session.silentFor(state.now()) <= state.timing.stallLimit();
    }

    /** A mirror that retires holds no write up, so some write may be on its way at every look. */
    private boolean keepsUp(MirrorSession session) {
        return state.now() - writes.lacksSince(session) <= state.timing.stallLimit();
    }

    private void propose(Command.MemberChange change) {
        proposed = change;
        leaving.clear();
        state.port.propose(change);
    }

    /**
     * The metadata group answered. The identical proposal may have been sent more than once, so a
     * set version that moved means that it was applied: nobody else may change the set under this
     * lease.
     *
     * @return false if the lease is no longer this coordinator's
     */
    boolean answered(Command.MemberChange change, Answer.MemberResult result) {
        if (!change.equals(proposed)) {
            return true;
        }
        if (result.leaseEpoch() != state.epoch || result.row().isEmpty()) {
            return false;
        }
        proposed = null;
        ExtentRow before = state.row();
        ExtentRow after = result.row().getFirst();
        state.setRow(after);
        for (MirrorSession session : state.sessions()) {
            boolean was = before.inSync().contains(session.mirror());
            boolean is = after.inSync().contains(session.mirror());
            if (was && !is) {
                lost.remove(session.mirror());
                session.reset(state.now());
                state.port.noted(new Note.MemberRemoved(state.extent(), session.mirror()));
            } else if (!was && is) {
                state.port.noted(new Note.MemberAdded(state.extent(), session.mirror()));
            }
        }
        return true;
    }
}
