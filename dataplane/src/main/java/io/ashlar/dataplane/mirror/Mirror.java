package io.ashlar.dataplane.mirror;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.Rollback;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.SessionNumber;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.MirrorContent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one mirror. It admits coordinator sessions in epoch order, and applies their
 * changes without gaps in the sequence (protocol.md, "Mirror sessions"). It owns the mirror's
 * persistent state and its current session, and runs on one thread.
 *
 * <p>No request of a session takes effect after a later session was admitted, because admission
 * waits until all earlier appends have completed and the new epoch is durable.
 */
public final class Mirror {

    private final MirrorId id;
    private final Timing timing;
    private final MirrorPort port;
    private final JournalState journal;
    private final RequestHandler requests;
    private final ReadLease readLease;
    private final RecentDamage damage = new RecentDamage();

    /** The label stored on the device; null if the mirror does not exist there. */
    private @Nullable MirrorLabel label;

    /** The label in the newest fence of the current or pending session. */
    private @Nullable MirrorLabel offered;

    /** The last epoch in which the mirror was known to have all of the extent's data. */
    private long upToDateIn;

    private Standing standing;
    private Session session = Session.NONE;
    private @Nullable PendingFence pending;
    private boolean persisting;
    private long accepting;

    private Mirror(
            MirrorId id,
            Timing timing,
            MirrorPort port,
            @Nullable MirrorLabel label,
            Standing standing,
            Position last,
            BlockSet stale,
            boolean hasSnapshots) {
        this.id = id;
        this.timing = timing;
        this.port = port;
        this.label = label;
        this.standing = standing;
        this.journal = new JournalState(last, stale, hasSnapshots);
        this.readLease = new ReadLease(port.now(), standing.maxTermNanos());
        this.requests = new RequestHandler(this, journal, damage, port);
    }

    /** Creates the state machine for a mirror that recovery found on a device. */
    public static Mirror recovered(StoredMirror stored, Timing timing, MirrorPort port) {
        Mirror mirror =
                new Mirror(
                        stored.id(),
                        timing,
                        port,
                        stored.label(),
                        stored.standing(),
                        stored.last(),
                        new BlockSet(stored.stale()),
                        !stored.cuts().isEmpty());
        // The stored floor (the highest seq known to be committed) lags by the changes that were in
        // flight. If it is used, a resync copies those changes again. That cost is justified only
        // for a mirror that may have been restored from a disk image.
        if (stored.standing().suspect()) {
            mirror.journal.raiseFloor(stored.floor());
        }
        return mirror;
    }

    /**
     * Creates the state machine for a mirror that does not exist on the device. The mirror is
     * created by the first fence that allows its creation.
     */
    public static Mirror absent(MirrorId id, Timing timing, MirrorPort port) {
        return new Mirror(
                id, timing, port, null, Standing.NEW, Position.START, new BlockSet(), false);
    }

    /** Returns the mirror's id. */
    public MirrorId id() {
        return id;
    }

    /** Returns the mirror's persistent state, for status output. */
    public Standing standing() {
        return standing;
    }

    /** Returns the name of the mirror's volume, if the mirror exists on the device. */
    public Optional<String> volumeName() {
        return label == null ? Optional.empty() : Optional.of(label.volumeName());
    }

    /** Returns the stored label, if the mirror exists on the device. */
    public Optional<MirrorLabel> label() {
        return Optional.ofNullable(label);
    }

    /** Returns what an override would get by promoting this mirror. */
    public MirrorContent content() {
        MirrorLabel stored = label;
        if (stored == null) {
            return MirrorContent.MISSING;
        }
        // The stale blocks of a former member have older content. Those of a new mirror have none.
        boolean copied = journal.stale().isEmpty() && !journal.last().equals(Position.START);
        if (!copied && !standing.roster().inSync().contains(id)) {
            return MirrorContent.PARTIAL;
        }
        return stored.lineage()
                        .filter(lineage -> inherits(lineage, stored.extentIndex()))
                        .isPresent()
                ? MirrorContent.INHERITING
                : MirrorContent.COMPLETE;
    }

    /** A clone's extents beyond the end of its parent inherit nothing. */
    private static boolean inherits(Lineage lineage, int extentIndex) {
        return lineage.origin().isPresent()
                && (!lineage.knowsOriginCut() || extentIndex < lineage.originExtents());
    }

    /** Whether the mirror exists on the device. */
    public boolean exists() {
        return label != null;
    }

    /**
     * Whether the mirror is missing, or lacks data that the metadata records as flushed on every
     * in-sync mirror.
     */
    public boolean lacks(FlushedPosition flushed) {
        return !exists() || Rollback.lacksFlushedData(journal.last(), journal.stale(), flushed);
    }

    /**
     * Tells the device to drop deleted snapshots. Does nothing if the mirror never had snapshots.
     *
     * @param listed the existing snapshots of each volume, read from metadata that already contains
     *     this mirror
     * @param known the snapshot ids that {@code listed} covers; snapshots with other ids, such as
     *     newer ones, are kept
     */
    public void keepSnapshots(Map<VolumeId, Set<SnapshotId>> listed, KnownIds known) {
        if (label != null && journal.hasSnapshots()) {
            Set<SnapshotId> keep = listed.getOrDefault(label.volume(), Set.of());
            port.submit(new StoreRequest.KeepSnapshots(keep, known), _ -> {});
        }
    }

    /** Tells the device to drop exactly these deleted snapshots of the mirror's volume. */
    public void dropSnapshots(Map<VolumeId, Set<SnapshotId>> ended) {
        if (label != null && ended.containsKey(label.volume())) {
            List<Long> ids = ended.get(label.volume()).stream().map(SnapshotId::value).toList();
            keepSnapshots(Map.of(), KnownIds.only(ids));
        }
    }

    /** Handles a message that arrived over {@code link}. */
    public void received(long link, ToMirror message) {
        if (message.request() instanceof MirrorRequest.Fence fence) {
            onFence(link, message, fence);
        } else if (message.request() instanceof MirrorRequest.ReadAsOf read) {
            SnapshotReads.read(port, reply -> answer(sender(link, message), reply), read);
        } else if (message.request() instanceof MirrorRequest.ListRuns list && list.ofSnapshot()) {
            SnapshotReads.runs(port, reply -> answer(sender(link, message), reply), list);
        } else if (session.is(message.epoch(), message.conn(), link)) {
            requests.handle(message.request());
        } else if (message.epoch() < highestSeen()) {
            refuse(link, message);
        }
        // Anything else belongs to a superseded session of the current epoch and needs no reply.
    }

    /**
     * Reports corrupt blocks that a scrub found to the coordinator, which repairs them from another
     * mirror. Returns false if the mirror has had no session yet.
     */
    public boolean scrubbed(StoreAnswer.Corrupt found) {
        damage.add(found, port.now());
        if (session.exists()) {
            report(found);
        }
        return session.exists();
    }

    void report(StoreAnswer.Corrupt found) {
        answer(
                session,
                new MirrorReply.Corrupt(MirrorReply.Corrupt.UNASKED, found.bad(), found.seqs()));
    }

    /** Called at the time that was requested with {@link MirrorPort#wakeAt}. */
    public void tick() {
        admitIfDue();
    }

    private void onFence(long link, ToMirror message, MirrorRequest.Fence fence) {
        long epoch = message.epoch();
        PendingFence asked =
                new PendingFence(epoch, message.conn(), link, labelToStore(epoch, fence));
        if (epoch < highestSeen() || isOfAnotherHolder(asked)) {
            refuse(link, message);
            return;
        }
        if (session.is(epoch, message.conn(), link)) {
            offered = fence.label();
            relabel(asked.label());
        } else if (supersedes(asked)) {
            if (!exists() && !fence.mayCreate()) {
                answer(
                        asked.session(),
                        new MirrorReply.Failed(
                                ErrorCode.NOT_FOUND,
                                "mirror " + id + " is not on device " + fence.device()));
                return;
            }
            if (epoch > session.epoch() && session.exists()) {
                // The lower epoch gets no more read leases (H19). Tell its coordinator.
                answer(session, new MirrorReply.Refused(epoch));
            }
            pending = asked;
            offered = fence.label();
            admitIfDue();
        }
    }

    /**
     * Returns the label to store for a fence. A mirror that is out of sync or rolled back may lack
     * the blocks that its volume has copied from the origin snapshot. It therefore keeps its stored
     * lineage, which names that origin, until it is known to be {@link #upToDate}.
     */
    private MirrorLabel labelToStore(long epoch, MirrorRequest.Fence fence) {
        MirrorLabel stored = label;
        boolean inherits = fence.label().lineage().flatMap(Lineage::origin).isPresent();
        boolean upToDate = epoch == upToDateIn && !fence.mayCreate();
        return stored != null && !inherits && !upToDate
                ? fence.label().withLineage(stored.lineage())
                : fence.label();
    }

    /** Called when a takeover has kept the mirror, or a resync has copied everything to it. */
    void upToDate() {
        upToDateIn = session.epoch();
        MirrorLabel next = offered;
        if (pending == null && next != null && next.lineage().isPresent()) {
            relabel(next);
        }
    }

    /**
     * Whether the fence comes from a second lease holder that was granted the same epoch. The first
     * holder keeps the epoch, and the second must acquire a new one ({@link SessionNumber}).
     */
    private boolean isOfAnotherHolder(PendingFence asked) {
        PendingFence waiting = pending;
        Session first = waiting == null ? session : waiting.session();
        return first.epoch() == asked.epoch()
                && !SessionNumber.sameHolder(first.conn(), asked.conn());
    }

    /**
     * Stores a new label. A coordinator sends one by repeating the fence of the open session, and
     * expects no reply.
     */
    private void relabel(MirrorLabel next) {
        if (!next.equals(label)) {
            port.submit(
                    new StoreRequest.Create(next),
                    answer -> {
                        if (answer instanceof StoreAnswer.Done) {
                            label = next;
                        }
                    });
        }
    }

    /** Whether a fence is newer than both the session and the pending fence. */
    private boolean supersedes(PendingFence asked) {
        boolean afterSession = asked.epoch() > session.epoch() || asked.conn() > session.conn();
        PendingFence waiting = pending;
        boolean afterPending =
                waiting == null || asked.epoch() > waiting.epoch() || asked.conn() > waiting.conn();
        return afterSession && afterPending;
    }

    private long highestSeen() {
        PendingFence waiting = pending;
        return waiting == null
                ? standing.accepted()
                : Math.max(standing.accepted(), waiting.epoch());
    }

    private void refuse(long link, ToMirror message) {
        answer(sender(link, message), new MirrorReply.Refused(highestSeen()));
    }

    private static Session sender(long link, ToMirror message) {
        return new Session(message.epoch(), message.conn(), link);
    }

    /**
     * Admits the pending session once three conditions hold:
     *
     * <ol>
     *   <li>The read lease granted to a lower epoch has expired. Until then, that epoch's
     *       coordinator could still answer reads.
     *   <li>Every append has completed, so that an older change takes effect either before the
     *       reply to the fence or never.
     *   <li>The new epoch is durable.
     * </ol>
     */
    private void admitIfDue() {
        PendingFence next = pending;
        if (next == null || persisting) {
            return;
        }
        if (next.epoch() > standing.accepted() && !readLease.expired(port.now())) {
            port.wakeAt(readLease.until());
            return;
        }
        if (!journal.drained()) {
            return; // answered() tries again
        }
        session = session.ended(); // later requests of the old session are not applied
        long maxTerm = Math.max(standing.maxTermNanos(), timing.term());
        boolean labelled = next.label().equals(label);
        if (labelled && next.epoch() == standing.accepted() && maxTerm == standing.maxTermNanos()) {
            admit(next);
            return;
        }
        persisting = true;
        accepting = next.epoch();
        Standing accepted =
                new Standing(next.epoch(), standing.suspect(), maxTerm, standing.roster());
        if (labelled) {
            accept(accepted);
        } else {
            port.submit(
                    new StoreRequest.Create(next.label()),
                    answer -> {
                        if (answer instanceof StoreAnswer.Failed failed) {
                            abandon(failed);
                        } else {
                            label = next.label();
                            accept(accepted);
                        }
                    });
        }
    }

    private void accept(Standing accepted) {
        port.submit(
                new StoreRequest.Persist(accepted),
                answer -> {
                    if (answer instanceof StoreAnswer.Failed failed) {
                        abandon(failed);
                        return;
                    }
                    persisting = false;
                    standing = // a sync may have failed meanwhile
                            new Standing(
                                    accepted.accepted(),
                                    standing.suspect(),
                                    accepted.maxTermNanos(),
                                    standing.roster());
                    PendingFence next = pending;
                    if (next != null && next.epoch() == accepted.accepted()) {
                        admit(next);
                    } else {
                        admitIfDue(); // a higher epoch arrived meanwhile
                    }
                });
    }

    private void admit(PendingFence next) {
        session = next.session();
        pending = null;
        answer(
                session,
                new MirrorReply.Fenced(
                        journal.last(),
                        standing.suspect(),
                        new BlockSet(journal.stale()),
                        journal.floor(),
                        port.roomBytes()));
    }

    private void abandon(StoreAnswer.Failed failed) {
        persisting = false;
        PendingFence next = pending;
        pending = null;
        if (next != null) {
            answer(next.session(), new MirrorReply.Failed(failed.code(), failed.message()));
        }
    }

    /** Called when an append has completed, because a fence may be waiting for it. */
    void answered() {
        admitIfDue();
    }

    Session session() {
        return session;
    }

    /** Grants a read lease unless a higher epoch is pending. */
    boolean grantReadLease() {
        if (highestSeen() > session.epoch()) {
            return false;
        }
        readLease.grant(port.now(), timing.term());
        return true;
    }

    void releaseReadLease() {
        readLease.release(port.now());
        admitIfDue();
    }

    /** Stores the mirror's persistent state, then runs {@code next} unless the device fails. */
    void persist(Standing changed, Runnable next) {
        Session asked = session;
        standing = changed;
        port.submit(
                new StoreRequest.Persist(changed),
                answer -> {
                    if (answer instanceof StoreAnswer.Failed failed) {
                        fail(asked, failed.code(), failed.message());
                    } else {
                        next.run();
                    }
                });
    }

    /** Marks the mirror as suspect after a failed sync, durably if the device still works. */
    void suspect() {
        standing =
                new Standing(standing.accepted(), true, standing.maxTermNanos(), standing.roster());
        // A higher epoch may be in flight to the device, and must not be overwritten.
        long accepted = Math.max(standing.accepted(), accepting);
        port.submit(
                new StoreRequest.Persist(
                        new Standing(accepted, true, standing.maxTermNanos(), standing.roster())),
                answer -> {});
    }

    /** Sends a reply, unless the requesting session has ended. */
    void reply(Session asked, MirrorReply reply) {
        if (asked.equals(session)) {
            answer(session, reply);
        }
    }

    /** Ends the requesting session with an error. The coordinator must fence again. */
    void fail(Session asked, ErrorCode code, String message) {
        if (asked.equals(session)) {
            answer(session, new MirrorReply.Failed(code, message));
            session = session.ended();
        }
    }

    private void answer(Session to, MirrorReply reply) {
        port.say(to.link(), new FromMirror(id, to.epoch(), to.conn(), reply));
    }
}
