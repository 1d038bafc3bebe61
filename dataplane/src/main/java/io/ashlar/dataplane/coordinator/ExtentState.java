package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that the components of one {@link ExtentCoordinator} share. It consists of the latest
 * known copy of the extent's metadata, the sessions with the extent's mirrors, and the set of
 * required mirrors. A required mirror is one that must acknowledge every write.
 */
final class ExtentState {

    MirrorLabel label;
    final long epoch;
    final Timing timing;
    final CoordinatorPort port;
    final VolumePolicy policy;
    final FailureDetector detector;
    private final Liveness liveness;
    private final RecentRepairs repairs = new RecentRepairs();
    final MinimumCopies minimumCopies;

    /** The sessions with all mirrors of the extent, in sync or not. */
    private final Map<MirrorId, MirrorSession> sessions = new LinkedHashMap<>();

    /**
     * Resync targets that are not in the in-sync set yet, but must already acknowledge every write
     * (H1).
     */
    private final Set<MirrorId> joining = new LinkedHashSet<>();

    /** The row as last read from the metadata group. */
    private ExtentRow row;

    /**
     * The required mirrors, derived from {@code sessions}, {@code joining} and {@code row}. The
     * list is replaced, never modified.
     */
    private List<MirrorSession> required = List.of();

    /** Whether mirrors may hold snapshot points. Once set, it stays set for the epoch. */
    private boolean snapshots;

    /** Snapshot points that a member has dropped. They are no longer sent to resync targets. */
    final Set<Cut> droppedCuts = new HashSet<>();

    /** Whether the volume is a clone that still needs its origin. */
    private boolean inherits;

    /** The id of the next request to a mirror. */
    private long nextRequest = 1;

    /** The time at which the extent becomes idle. */
    private long usedUntil;

    ExtentState(
            MirrorLabel label,
            long epoch,
            ExtentRow row,
            List<MirrorSession> sessions,
            VolumePolicy policy,
            MinimumCopies minimumCopies,
            Timing timing,
            CoordinatorPort port) {
        this.label = label;
        this.epoch = epoch;
        this.row = row;
        this.policy = policy;
        this.minimumCopies = minimumCopies;
        this.timing = timing;
        this.port = port;
        this.liveness = port.liveness();
        this.detector = new FailureDetector(this, timing, liveness);
        this.usedUntil = port.now();
        sessions.forEach(session -> this.sessions.put(session.mirror(), session));
        updateRequired();
    }

    ExtentId extent() {
        return row.id();
    }

    int pages() {
        return Math.toIntExact(Math.ceilDiv(label.extentBlocks(), Blocks.PER_PAGE));
    }

    ExtentRow row() {
        return row;
    }

    void setRow(ExtentRow next) {
        row = next;
        if (row.retiring().isEmpty()) {
            // Blocks can go bad before the next mirror retires.
            sessions.values().forEach(session -> session.verified(false));
        }
        updateRequired();
    }

    long now() {
        return port.now();
    }

    /** Restarts the idle timer. */
    void used() {
        usedUntil = now() + timing.idleAfter();
    }

    boolean inUse() {
        return now() - usedUntil < 0;
    }

    /** Whether the extent may have snapshots. */
    boolean snapshots() {
        return snapshots;
    }

    void hasSnapshots() {
        snapshots = true;
    }

    /** Whether unwritten blocks are read from an origin. */
    boolean inherits() {
        return inherits;
    }

    void inherits(boolean yes) {
        inherits = yes;
    }

    Collection<MirrorSession> sessions() {
        return sessions.values();
    }

    /** Returns the session with a mirror; null if the extent has no such mirror. */
    @Nullable MirrorSession session(MirrorId mirror) {
        return sessions.get(mirror);
    }

    /** Adds a mirror that was placed after the takeover. */
    void add(MirrorSession session) {
        sessions.put(session.mirror(), session);
        updateRequired();
    }

    /** Removes a mirror that the extent no longer has. */
    void forget(MirrorSession session) {
        sessions.remove(session.mirror());
        updateRequired();
    }

    /** Whether there is no link to any member. */
    boolean cutOff() {
        return sessions.values().stream().filter(this::member).noneMatch(MirrorSession::linkUp);
    }

    boolean has(MirrorSession session) {
        return row.mirrors().contains(session.mirror());
    }

    /** Whether the in-sync set has its target size without the retiring mirrors. */
    boolean enoughNonRetiring() {
        return row.staying() >= policy.mirrors();
    }

    /** Whether some member is retiring, and enough others are in sync. */
    boolean retirementDue() {
        return enoughNonRetiring() && row.inSync().size() > row.staying();
    }

    /** Whether a staying member is known to hold everything that any member can read (H39). */
    boolean hasVerifiedMember() {
        return required.stream().anyMatch(session -> stays(session) && session.verified());
    }

    boolean stays(MirrorSession session) {
        return member(session) && !retiring(session);
    }

    boolean retiring(MirrorSession session) {
        return row.retiring().contains(session.mirror());
    }

    /**
     * Whether the mirror is or should become a member of the in-sync set. A retiring mirror should
     * join only if there are too few other members.
     */
    boolean wanted(MirrorSession session) {
        return member(session) || (has(session) && (!retiring(session) || !enoughNonRetiring()));
    }

    boolean member(MirrorSession session) {
        return row.inSync().contains(session.mirror());
    }

    /** Whether a mirror answers late, because of its device or its server. */
    boolean isSlow(MirrorSession session) {
        return liveness.slow(session.device()) || onImpairedServer(session);
    }

    /** The coordinator's own mirror needs no link, and shares its processor anyway. */
    boolean onImpairedServer(MirrorSession session) {
        return !session.local() && liveness.impaired(session.server());
    }

    boolean onFullFileSystem(MirrorSession session) {
        return liveness.hasFullFileSystem(session.device());
    }

    /** Whether reads may be sent to this mirror. */
    boolean canServeReads(MirrorSession session) {
        return session.ready()
                && member(session)
                && !session.suspect()
                && session.silentFor(now()) <= timing.stallLimit();
    }

    /**
     * Returns the mirrors that every write, flush and read lease check must include: the last known
     * in-sync set and the mirrors that are joining it (H1).
     */
    List<MirrorSession> required() {
        return required;
    }

    boolean required(MirrorSession session) {
        return required.contains(session);
    }

    boolean joining(MirrorSession session) {
        return joining.contains(session.mirror());
    }

    void startJoining(MirrorSession session) {
        joining.add(session.mirror());
        updateRequired();
    }

    void stopJoining(MirrorSession session) {
        joining.remove(session.mirror());
        updateRequired();
    }

    private void updateRequired() {
        List<MirrorSession> next = new ArrayList<>();
        for (MirrorSession session : sessions.values()) {
            if (member(session) || joining(session)) {
                next.add(session);
            }
        }
        required = next;
        minimumCopies.update(extent(), copies());
    }

    /** Whether the extent has fewer copies than the volume's minimum. */
    boolean lacksCopies() {
        return copies() < policy.minCopies();
    }

    /**
     * Counts members by server, because a mirror that moves between two devices of a server is
     * briefly on both.
     */
    int copies() {
        return copies(_ -> true);
    }

    /** Like {@link #copies()}, for only some members. */
    int copies(Predicate<MirrorSession> counts) {
        return (int)
                required.stream()
                        .filter(this::member)
                        .filter(counts)
                        .map(MirrorSession::server)
                        .distinct()
                        .count();
    }

    /** Like {@link #copies()}, without the members that are unreachable or have failed. */
    int reachableCopies() {
        return copies(member -> member.linkUp() && member.state() != MirrorSession.State.FAILED);
    }

    /** Sends a request within the given session. */
    void send(MirrorSession session, MirrorRequest request) {
        port.send(session.server(), new ToMirror(session.mirror(), epoch, session.conn(), request));
    }

    /** Sends the good copy of a block whose current version is corrupt on this mirror. */
    void repair(MirrorSession session, MirrorRequest.Repair repair) {
        send(session, repair);
        if (repairs.add(session.mirror(), repair.block(), repair.seq(), now())) {
            port.noted(new Note.BlockRepaired(extent(), session.mirror(), repair.block()));
        }
    }

    /** Requests a read lease. The reply also proves that the mirror is alive. */
    void ask(MirrorSession session, long floor) {
        send(session, new MirrorRequest.Ask(session.ask(now()), floor));
    }

    /** Opens a new session with a mirror whose link is up. */
    void fence(MirrorSession session) {
        // A missing mirror may be created only if it cannot have held acknowledged data: before the
        // extent's first activation, or outside the in-sync set. An operator may also have given
        // its data up.
        boolean mayCreate = row.history().isEmpty() || !member(session) || givenUp(session);
        session.fencing(now());
        send(session, new MirrorRequest.Fence(session.device(), label, mayCreate));
    }

    private boolean givenUp(MirrorSession session) {
        return row.overridden() && row.overrides().getLast().abandoned().contains(session.mirror());
    }

    /** Returns a request id that is unique within this extent's coordinator. */
    long nextRequest() {
        return nextRequest++;
    }

    Roster roster() {
        return new Roster(row.setVersion(), row.inSync(), row.history());
    }
}
