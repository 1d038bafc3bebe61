package io.ashlar.dataplane.coordinator;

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
import org.jspecify.annotations.Nullable;

/**
 * What the parts of one extent's coordinator share: the extent's row as last known, the mirrors,
 * and which of them are required, wanted or may be created.
 */
final class ExtentState {

    MirrorLabel label;
    final long epoch;
    final Timing timing;
    final CoordinatorPort port;
    final VolumePolicy policy;
    final FailureDetector detector;

    /** All mirrors of the extent, in sync or not. */
    private final Map<MirrorId, MirrorSession> sessions = new LinkedHashMap<>();

    /** Resync targets that are required already (H1). */
    private final Set<MirrorId> joining = new LinkedHashSet<>();

    /** As the metadata group last told it. */
    private ExtentRow row;

    /** Follows from the three above; replaced, never changed. */
    private List<MirrorSession> required = List.of();

    /** Whether mirrors may hold cuts; it stays so for the epoch. */
    private boolean snapshots;

    /** Cuts that a member was found to have dropped: no resync target gets them any more. */
    final Set<Cut> droppedCuts = new HashSet<>();

    /** Whether the volume is a clone that still needs its origin. */
    private boolean inherits;

    /** The id of the next request to a mirror. */
    private long nextRequest = 1;

    /** Until when it counts as in use. */
    private long usedUntil;

    ExtentState(
            MirrorLabel label,
            long epoch,
            ExtentRow row,
            List<MirrorSession> sessions,
            VolumePolicy policy,
            Timing timing,
            CoordinatorPort port) {
        this.label = label;
        this.epoch = epoch;
        this.row = row;
        this.policy = policy;
        this.timing = timing;
        this.port = port;
        this.detector = new FailureDetector(this, timing, port.liveness());
        this.usedUntil = port.now();
        sessions.forEach(session -> this.sessions.put(session.mirror(), session));
        updateRequired();
    }

    ExtentId extent() {
        return row.id();
    }

    ExtentRow row() {
        return row;
    }

    void setRow(ExtentRow next) {
        row = next;
        updateRequired();
    }

    long now() {
        return port.now();
    }

    /** Somebody waits for the extent. */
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

    /** Whether a block that was never changed has its content from an origin. */
    boolean inherits() {
        return inherits;
    }

    void inherits(boolean yes) {
        inherits = yes;
    }

    Collection<MirrorSession> sessions() {
        return sessions.values();
    }

    /** The mirror's peer; null for a mirror that this extent does not have. */
    @Nullable MirrorSession session(MirrorId mirror) {
        return sessions.get(mirror);
    }

    /** A mirror that was planned since. */
    void add(MirrorSession session) {
        sessions.put(session.mirror(), session);
        updateRequired();
    }

    /** A mirror that the extent no longer has, and that nobody is waiting for. */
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

    /** Whether there are as many in-sync mirrors as there should be without those that retire. */
    boolean enoughNonRetiring() {
        return row.staying() >= policy.mirrors();
    }

    boolean retiring(MirrorSession session) {
        return row.retiring().contains(session.mirror());
    }

    /** Whether the mirror is, or should become, a member: one that is to go only in need. */
    boolean wanted(MirrorSession session) {
        return member(session) || (has(session) && (!retiring(session) || !enoughNonRetiring()));
    }

    boolean member(MirrorSession session) {
        return row.inSync().contains(session.mirror());
    }

    /** Whether the extent's blocks can be read there. */
    boolean canServeReads(MirrorSession session) {
        return session.ready()
                && member(session)
                && !session.suspect()
                && session.silentFor(now()) <= timing.stallLimit();
    }

    /**
     * Those without whom nothing is acknowledged, flushed or read: the in-sync set as last known
     * and whoever is about to be added to it (H1).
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
    }

    /** Sends within the peer's session. */
    void send(MirrorSession session, MirrorRequest request) {
        port.send(session.server(), new ToMirror(session.mirror(), epoch, session.conn(), request));
    }

    /** Has a mirror renew its promise, which is also its word that it is still there. */
    void ask(MirrorSession session, long floor) {
        send(session, new MirrorRequest.Ask(session.ask(now()), floor));
    }

    /** Begins a new session with a peer whose link is up. */
    void fence(MirrorSession session) {
        // A mirror that is not there may be made only where it cannot have held acknowledged data:
        // before the extent was first active, or outside the set.
        boolean mayCreate = row.history().isEmpty() || !member(session);
        session.fencing(now());
        send(session, new MirrorRequest.Fence(session.device(), label, mayCreate));
    }

    /** A number that is unique among this coordinator's requests. */
    long nextRequest() {
        return nextRequest++;
    }

    Roster roster() {
        return new Roster(row.setVersion(), row.inSync(), row.history());
    }
}
