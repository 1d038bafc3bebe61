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
 * Changes an extent's in-sync set by sending proposals to the metadata group, one at a time. It
 * removes mirrors that have failed, are unreachable or slow, or are being retired from the extent.
 * It adds mirrors that have caught up. See protocol.md, "The in-sync set", and hazards H1 and H20.
 */
final class Membership {

    /** The first backoff of a full or unreachable mirror. It doubles with each failure. */
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);

    private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

    private static final long TRUST_NANOS = Duration.ofMinutes(1).toNanos();

    private final ExtentState state;
    private final Writes writes;
    private final Flushes flushes;
    private final AvoidanceRule avoidance;
    private final SlowMirrors slow = new SlowMirrors();
    private final MirrorBackoff full = new MirrorBackoff(INITIAL_BACKOFF, MAX_BACKOFF);

    /** Keeps a mirror with a flapping link out of the set, because each break stalls clients. */
    private final MirrorBackoff gone = new MirrorBackoff(INITIAL_BACKOFF, MAX_BACKOFF);

    private final Set<MirrorId> lost = new HashSet<>();
    private Command.@Nullable MemberChange proposed;
    private long trustsOwnLinkUntil;

    /** Members whose removal waits for a fresh reply from another member. */
    private final Map<MirrorId, Due> leaving = new HashMap<>();

    /**
     * A pending removal: its reason, and the time at which it became due. Another member must
     * answer a request sent after that time before the removal is proposed.
     */
    private record Due(LeaveReason why, long since) {}

    Membership(ExtentState state, Writes writes, Flushes flushes, AvoidanceRule avoidance) {
        this.state = state;
        this.writes = writes;
        this.flushes = flushes;
        this.avoidance = avoidance;
        this.trustsOwnLinkUntil = state.now();
    }

    /** Marks a member for removal because its device failed or lost data. */
    void mustLeave(MirrorSession session) {
        lost.add(session.mirror());
    }

    /** Starts the backoff of a mirror whose device is out of space. */
    void foundFull(MirrorSession session) {
        if (full.begin(session.mirror(), state.now())) {
            state.port.noted(new Note.MirrorFull(state.extent(), session.mirror()));
        }
    }

    /** Whether the backoff of a full mirror has ended. */
    boolean mayTry(MirrorSession session) {
        return full.over(session.mirror(), state.now());
    }

    /** Whether every required mirror is marked for removal. */
    boolean allMustLeave() {
        return state.required().stream().allMatch(session -> lost.contains(session.mirror()));
    }

    /** Whether a target that has caught up may join now. */
    boolean mayJoin(MirrorSession target, long laggedAt) {
        return proposed == null && admits(target, laggedAt);
    }

    /**
     * Whether no rule keeps a target out. One that was slow or unreachable must wait for its
     * backoff, unless clients wait for it.
     */
    boolean admits(MirrorSession target, long laggedAt) {
        return !avoidance.keepsOut(target)
                && ((gone.over(target.mirror(), state.now())
                                && slow.mayJoin(target.mirror(), laggedAt, state.now()))
                        || state.lacksCopies());
    }

    boolean busy() {
        return proposed != null;
    }

    /** Holds back all other proposals until an activation that is in flight has been answered. */
    void await(Command.Activate activate) {
        proposed = activate;
    }

    /** Proposes to add a target that is durable and has granted a read lease. */
    void add(MirrorSession target) {
        propose(
                new Command.AddMember(
                        state.extent(), state.epoch, state.row().setVersion(), target.mirror()));
    }

    /**
     * Proposes at most one removal, if one is due and safe. A member that stays in the set must
     * first reply after the removal became due, because that member may have died since its
     * previous reply (H22).
     */
    void removeIfDue() {
        if (!mayRemove() || suspectsOwnLink()) {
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

    /**
     * Whether the coordinator's own link is the likely fault: it has lost contact with every member
     * on another server, although there are several, and the metadata leader finds them healthy.
     * Removing them would leave the only copy on the faulty server.
     */
    boolean suspectsOwnLink() {
        boolean overdue = false; // an idle link is silent, too
        for (MirrorSession session : state.required()) {
            if (state.member(session) && !session.local()) {
                if (!isOutOfContact(session)) {
                    return false;
                }
                overdue |=
                        !session.ready()
                                || !keepsUp(session)
                                || session.silentFor(state.now()) > state.timing.stallLimit();
            }
        }
        return overdue
                && state.now() - trustsOwnLinkUntil >= 0
                && state.copies(session -> !session.local()) > 1;
    }

    /** Suspends {@link #suspectsOwnLink}, because no other server has taken the volume. */
    void trustOwnLink() {
        trustsOwnLinkUntil = state.now() + TRUST_NANOS;
    }

    private boolean isOutOfContact(MirrorSession member) {
        return state.detector.hasLinkTrouble(member)
                && !lost.contains(member.mirror())
                && !holdsEverything(member, LeaveReason.UNREACHABLE);
    }

    private boolean mayRemove() {
        return proposed == null && state.row().inSync().size() > 1;
    }

    /**
     * Whether a removal is due. If so, the other members' read leases must be renewed, because the
     * removal depends on them.
     */
    boolean removalDue() {
        return mayRemove()
                && state.required().stream().anyMatch(session -> whyRemove(session).isPresent());
    }

    /** Called when a mirror has renewed its read lease, which a removal may be waiting for. */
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
                Optional<LeaveReason> avoided = avoidance.whyLeave(session);
                if (avoided.isPresent()) {
                    yield avoided;
                }
                // A retiring mirror is removed only once its replacement is in sync, so that moving
                // a mirror never lowers redundancy, and once no block depends on it (H39).
                yield state.retiring(session)
                                && state.enoughNonRetiring()
                                && state.hasVerifiedMember()
                        ? Optional.of(LeaveReason.RETIRING)
                        : Optional.empty();
            }
        };
    }

    /**
     * Whether the member should be removed for being slow. Slowness alone never shrinks the in-sync
     * set below the volume's minimum size.
     */
    private boolean slow(MirrorSession session) {
        if (state.copies() <= state.policy.minInSync()) {
            return false;
        }
        return flushes.writeOrFlushWaitsSince(session, state.detector.slowSince());
    }

    /**
     * Whether a remaining member holds every uncommitted write. If none does, the leaving mirror
     * might be the only healthy one (H20). Members that are due to leave too are ignored; otherwise
     * two mirrors that fail together would keep each other in the set for ever.
     */
    private boolean othersHoldEverything(MirrorSession leaving, LeaveReason why) {
        boolean someoneDoes = false;
        for (MirrorSession session : state.required()) {
            if (session == leaving) {
                continue;
            }
            if (holdsEverything(session, why)) {
                someoneDoes |= state.member(session); // a joining mirror may still fail to join
            } else if (!state.member(session) || whyRemove(session).isEmpty()) {
                return false;
            }
        }
        return someoneDoes;
    }

    /**
     * Whether the mirror is healthy and up to date. Its read lease must be valid too, so that a
     * coordinator that was paused needs a new reply before it relies on the mirror.
     */
    private boolean holdsEverything(MirrorSession session, LeaveReason why) {
        return session.ready()
                && !session.suspect()
                && ((why == LeaveReason.RETIRING || why == LeaveReason.IMPAIRED_SERVER)
                        ? keepsUp(session)
                        : writes.hasAll(session))
                && session.readLeaseValid(state.now())
                && session.silentFor(state.now()) <= state.timing.stallLimit();
    }

    /**
     * Whether the mirror lags by no more than the stall limit. Writes continue while another mirror
     * retires or is merely impaired, so this one may never have all of them at once.
     */
    private boolean keepsUp(MirrorSession session) {
        return state.now() - writes.lacksSince(session) <= state.timing.stallLimit();
    }

    private void propose(Command.MemberChange change) {
        proposed = change;
        leaving.clear();
        state.port.propose(change);
    }

    /**
     * Handles the metadata group's answer to a proposal. A proposal may have been sent more than
     * once, so the outcome is read from the returned row. If the version of the in-sync set has
     * changed, the proposal was applied, because only this coordinator can change the set during
     * its lease.
     *
     * @return false if this coordinator has lost the lease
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
