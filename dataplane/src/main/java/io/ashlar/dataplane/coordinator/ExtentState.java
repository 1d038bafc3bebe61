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
    private final Map<MirrorId, Peer> peers = new LinkedHashMap<>();

    /** Resync targets that are required already (H1). */
    private final Set<MirrorId> joining = new LinkedHashSet<>();

    /** As the metadata group last told it. */
    private ExtentRow row;

    /** Follows from the three above; replaced, never changed. */
    private List<Peer> required = List.of();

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
            List<Peer> peers,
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
        peers.forEach(peer -> this.peers.put(peer.mirror(), peer));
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

    Collection<Peer> peers() {
        return peers.values();
    }

    /** The mirror's peer; null for a mirror that this extent does not have. */
    @Nullable Peer peer(MirrorId mirror) {
        return peers.get(mirror);
    }

    /** A mirror that was planned since. */
    void add(Peer peer) {
        peers.put(peer.mirror(), peer);
        updateRequired();
    }

    /** A mirror that the extent no longer has, and that nobody is waiting for. */
    void forget(Peer peer) {
        peers.remove(peer.mirror());
        updateRequired();
    }

    /** Whether there is no link to any member. */
    boolean cutOff() {
        return peers.values().stream().filter(this::member).noneMatch(Peer::linkUp);
    }

    boolean has(Peer peer) {
        return row.mirrors().contains(peer.mirror());
    }

    /** Whether there are as many in-sync mirrors as there should be without those that retire. */
    boolean enoughStay() {
        return row.staying() >= policy.mirrors();
    }

    boolean retiring(Peer peer) {
        return row.retiring().contains(peer.mirror());
    }

    /** Whether the mirror is, or should become, a member: one that is to go only in need. */
    boolean wanted(Peer peer) {
        return member(peer) || (has(peer) && (!retiring(peer) || !enoughStay()));
    }

    boolean member(Peer peer) {
        return row.inSync().contains(peer.mirror());
    }

    /** Whether the extent's blocks can be read there. */
    boolean supplies(Peer peer) {
        return peer.ready()
                && member(peer)
                && !peer.suspect()
                && peer.silentFor(now()) <= timing.stallLimit();
    }

    /**
     * Those without whom nothing is acknowledged, flushed or read: the in-sync set as last known
     * and whoever is about to be added to it (H1).
     */
    List<Peer> required() {
        return required;
    }

    boolean required(Peer peer) {
        return required.contains(peer);
    }

    boolean joining(Peer peer) {
        return joining.contains(peer.mirror());
    }

    void joins(Peer peer) {
        joining.add(peer.mirror());
        updateRequired();
    }

    void joinsNot(Peer peer) {
        joining.remove(peer.mirror());
        updateRequired();
    }

    private void updateRequired() {
        List<Peer> next = new ArrayList<>();
        for (Peer peer : peers.values()) {
            if (member(peer) || joining(peer)) {
                next.add(peer);
            }
        }
        required = next;
    }

    /** Sends within the peer's session. */
    void send(Peer peer, MirrorRequest request) {
        port.send(peer.server(), new ToMirror(peer.mirror(), epoch, peer.conn(), request));
    }

    /** Has a mirror renew its promise, which is also its word that it is still there. */
    void ask(Peer peer, long floor) {
        send(peer, new MirrorRequest.Ask(peer.ask(now()), floor));
    }

    /** Begins a new session with a peer whose link is up. */
    void fence(Peer peer) {
        // A mirror that is not there may be made only where it cannot have held acknowledged data:
        // before the extent was first active, or outside the set.
        boolean mayCreate = row.history().isEmpty() || !member(peer);
        peer.fencing(now());
        send(peer, new MirrorRequest.Fence(peer.device(), label, mayCreate));
    }

    /** A number that is unique among this coordinator's requests. */
    long nextRequest() {
        return nextRequest++;
    }

    Roster roster() {
        return new Roster(row.setVersion(), row.inSync(), row.history());
    }
}
