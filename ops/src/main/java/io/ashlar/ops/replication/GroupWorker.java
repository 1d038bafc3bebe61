package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.replication.CommonPoint;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.ReplicationView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A runner's work on one replication group. Each step reads the group, does one thing, and stores
 * at most one transition, so a crash at any point leaves a state from which any runner can
 * continue. One thread at a time uses it.
 */
final class GroupWorker implements AutoCloseable {

    /** When the next step is due. */
    enum Next {
        NOW,
        /** Snapshots are being taken. */
        SOON,
        /** The cycle is complete. */
        AFTER_PERIOD
    }

    /** A read error may pass, so it does not end a transfer that has copied more. */
    private static final long MAX_DISCARDED_BYTES = 1 << 30;

    private final String name;
    private final long runner;
    private final MetadataClient metadata;
    private final ReplicationGroups groups;
    private final RemoteCluster remote;
    private final ReplicaVolumes data;
    private final int piecesPerStep;
    private final ReplicaRepair repair = new ReplicaRepair();

    /** The copy in progress. It is valid only while the group is at {@link #copyStep}. */
    private Optional<PointCopy> copy = Optional.empty();

    private long copyStep;

    /** Whether an incomplete copy was discarded, and no copy has begun since. */
    private boolean discarded;

    /** Whether this cycle has copied the settings of all volumes. */
    private boolean settingsCopied;

    GroupWorker(
            String name,
            long runner,
            MetadataClient metadata,
            RemoteCluster remote,
            ReplicaVolumes data,
            int piecesPerStep) {
        this.name = name;
        this.runner = runner;
        this.metadata = metadata;
        this.groups = new ReplicationGroups(metadata);
        this.remote = remote;
        this.data = data;
        this.piecesPerStep = piecesPerStep;
    }

    /** Runs one step. A failure is recorded in the group if possible, and thrown. */
    Next step() {
        Step step = new Step(groups.get(name));
        try {
            Next next = step.run();
            settingsCopied &= next != Next.AFTER_PERIOD;
            return next;
        } catch (StorageException e) {
            settingsCopied = false;
            close();
            if (e.code() != ErrorCode.FENCED) {
                step.failed(e);
            }
            throw e;
        }
    }

    /** Drops the copy in progress. A later step resumes it from its stored position. */
    @Override
    public void close() {
        copy.ifPresent(PointCopy::close);
        copy = Optional.empty();
    }

    /** Records why the steps make no progress. */
    void stalled(String reason) {
        new Step(groups.get(name)).failed(new StorageException(ErrorCode.UNAVAILABLE, reason));
    }

    private final class Step {
        private final ReplicationGroups.Found group;
        private final ReplicationRow row;
        private final ReplicationState state;
        private final long now;
        private ReplicationStatus status;
        private boolean calling;

        Step(ReplicationGroups.Found group) {
            this.group = group;
            this.row = group.row();
            this.state = row.state();
            this.now = group.nowMillis();
            this.status = row.status();
        }

        Next run() {
            if (copyStep != row.step()) {
                close();
            }
            if (state.role().offers()) {
                if (!status.peerCluster().isEmpty()) {
                    call(PeerCall.Action.STATUS, 0);
                }
                return idle();
            }
            if (state.runner() != runner || state.losses() != group.view().losses()) {
                return store(state.afterLosses(group.view().losses()).claimedBy(runner));
            }
            if (group.view().pending() == ReplicationView.Stage.WAITING) {
                return Next.SOON;
            }
            if (group.view().pending() == ReplicationView.Stage.BROKEN) {
                return store(state.withPending(Optional.empty()));
            }
            if (state.content() == ReplicationState.Content.OWN
                    || state.content() == ReplicationState.Content.UNKNOWN) {
                return store(
                        state.pending().isEmpty()
                                ? state.taking(ReplicationPoint.Kind.DIVERGED, now)
                                : state.preserved());
            }
            if (state.transfer().isPresent()) {
                return transfer(state.transfer().get());
            }
            if (state.reverts()) {
                ReplicationPoint newest = state.newest().orElseThrow();
                return store(
                        state.opened(
                                groups.marks(group, newest),
                                state.generation(),
                                newest.atMillis(),
                                now));
            }
            GroupOffer offer =
                    call(
                            PeerCall.Action.STATUS,
                            state.isAtBase() ? state.base().orElseThrow().remote().point() : 0);
            return offer.groupRole().offers() && !follow(offer) ? Next.NOW : beginCycle(offer);
        }

        /**
         * Takes the primary's settings and volumes. Returns whether the group had those volumes
         * already.
         */
        private boolean follow(GroupOffer offer) {
            if (!settingsCopied || state.role() == GroupRole.PROMOTING) {
                new SettingsCopy(metadata, row, offer).run(remote);
            }
            settingsCopied = offer.hasVolumesOf(row);
            if (!settingsCopied) {
                ReplicaCreation.of(metadata, row.remote(), remote).matchVolumes(row, offer);
            }
            return settingsCopied;
        }

        private Next beginCycle(GroupOffer offer) {
            // The remote's common point is the newer one after a change of sides.
            Optional<CommonPoint> base =
                    Stream.concat(
                                    state.base().stream(),
                                    offer.base().map(CommonPoint::swapped).stream())
                            .filter(common ->
                                    common.local().count() <= state.count()
                                            && offer.follows(common.remote())
                                            && isOfThisCluster(common.local()))
                            .reduce((own, theirs) ->
                                    theirs.generation() > own.generation() ? theirs : own);
            if (!base.equals(state.base())) {
                return store(state.withBase(base));
            }
            Optional<PointMarks> received =
                    base.filter(_ -> state.isAtBase() && !repair.isDue(group))
                            .map(CommonPoint::remote);
            boolean hasOffered = received.filter(offer::offers).isPresent();
            boolean hasFinal = hasOffered && offer.point().orElseThrow().last();
            GroupRole role = offer.groupRole();
            if (state.role() == GroupRole.PROMOTING
                    && (hasFinal || (state.hasBase() && role == GroupRole.REPLICA))) {
                if (!repair.allowsPromotion(group)) {
                    return Next.SOON;
                }
                call(PeerCall.Action.HAND_OVER, base.orElseThrow().remote().point());
                status = status.syncedAt(now).working();
                return store(state.notBefore(offer.generation()).promoting(/* byForce= */ false));
            }
            if (!role.offers()) {
                throw new StorageException(
                        ErrorCode.CONFLICT, "neither cluster is the primary: promote one");
            }
            if (state.role() == GroupRole.PROMOTING && role == GroupRole.PRIMARY) {
                throw new StorageException(
                        ErrorCode.CONFLICT,
                        "remote '%s' is still the primary: run 'ashlar replication demote %s' there"
                                .formatted(row.remote(), name));
            }
            if (hasFinal
                    || (role == GroupRole.PRIMARY
                            && offer.point().isEmpty()
                            && received.filter(offer::isUnchangedSince).isPresent())) {
                LossGuard.protect(metadata, row, offer);
                status = status.syncedAt(now);
                return idle();
            }
            if (hasOffered) {
                call(PeerCall.Action.RELEASE_POINT, received.orElseThrow().point());
                return Next.NOW;
            }
            GroupOffer current =
                    offer.point().isPresent() ? offer : call(PeerCall.Action.REQUEST_POINT, 0);
            if (current.point().isEmpty() || !current.hasVolumesOf(row)) {
                return Next.SOON;
            }
            if (base.filter(common -> !current.follows(common.remote())).isPresent()) {
                return Next.NOW;
            }
            LossGuard.protect(metadata, row, current);
            GroupOffer.OfferedPoint point = current.point().get();
            return store(
                    state.opened(
                            point.marks(),
                            current.generation(),
                            now - Math.clamp(point.ageMillis(), 0, now - 1),
                            now));
        }

        /** A replica that was deleted and created again has other volumes. */
        private boolean isOfThisCluster(PointMarks marks) {
            return marks.marks().size() <= row.volumes().size()
                    && marks.marks().stream()
                            .flatMap(mark -> SnapshotMark.parse(mark, group.cluster()).stream())
                            .map(SnapshotMark::volume)
                            .toList()
                            .equals(row.volumes().stream().limit(marks.marks().size()).toList());
        }

        private Next transfer(PointTransfer transfer) {
            if (transfer.cursor()
                    .filter(cursor -> cursor.volume() == row.volumes().size())
                    .isPresent()) {
                return finish(transfer);
            }
            if (copy.isEmpty()) {
                if (!state.reverts()
                        && !call(PeerCall.Action.STATUS, 0).offers(transfer.source())) {
                    return store(state.abandoned());
                }
                if (transfer.overMixed() && state.pending().isEmpty()) {
                    return store(state.taking(ReplicationPoint.Kind.TEMPORARY, now));
                }
                if (transfer.overMixed()
                        && transfer.cursor().isEmpty()
                        && !discarded
                        && incomplete().discard()) {
                    // Beginning again deletes the snapshot, and fences a discard that is delayed.
                    store(state.abandoned());
                    discarded = true;
                    return Next.NOW;
                }
                discarded = false;
                copy = Optional.of(prepare(transfer));
            }
            Optional<PointCopy.Progress> progress =
                    transfer.cursor().isEmpty()
                            ? copy.orElseThrow()
                                    .plan(
                                            state.newest()
                                                    .map(point -> side(point, Optional.empty())))
                            : Optional.of(
                                    copy.orElseThrow()
                                            .advance(
                                                    new PointCopy.Progress(
                                                            transfer.cursor().get(),
                                                            state.reserved()),
                                                    group.view()
                                                            .members()
                                                            .get(transfer.cursor().get().volume())
                                                            .publication(),
                                                    piecesPerStep));
            if (progress.isEmpty()
                    && state.isAtBase()
                    && state.base()
                            .orElseThrow()
                            .remote()
                            .sizes()
                            .equals(transfer.source().sizes())) {
                return commit(transfer, state.base().orElseThrow().local());
            }
            copyStep = row.step() + 1;
            status = transfer.cursor().isPresent() ? status.working() : status;
            PointCopy.Progress next =
                    progress.orElseGet(() ->
                            new PointCopy.Progress(
                                    new PointTransfer.Cursor(row.volumes().size(), 0, 0, 0),
                                    List.of()));
            return store(state.writing(next.cursor(), next.reserved()));
        }

        /** An override may have lost the common point, which is then newer than the newest. */
        private IncompleteCopy incomplete() {
            Optional<PointMarks> complete =
                    Stream.concat(
                                    state
                                            .newest()
                                            .map(point -> groups.marks(group, point))
                                            .stream(),
                                    state.base().map(CommonPoint::local).stream())
                            .max(Comparator.comparingLong(PointMarks::point));
            return new IncompleteCopy(
                    group.view(), side(state.pending().orElseThrow(), complete), data);
        }

        private PointCopy prepare(PointTransfer transfer) {
            PointMarks source = transfer.source();
            for (int i = 0; i < row.volumes().size(); i++) {
                if (group.view().members().get(i).size() < source.size(i)) {
                    metadata.submit(
                            new Command.GrowVolume(row.volumes().get(i), source.sizes().get(i)),
                            Answer.Volume.class);
                }
            }
            Optional<PointMarks> since =
                    state.reverts() ? Optional.of(source) : state.base().map(CommonPoint::local);
            PointSide from =
                    state.reverts()
                            ? side(state.newest().orElseThrow(), since)
                            : new PointSide(
                                    volume -> remote.reader(name, row.id(), source.point(), volume),
                                    source,
                                    state.base().map(CommonPoint::remote));
            return new PointCopy(
                    from,
                    (transfer.overMixed() ? state.pending() : state.newest())
                            .map(point -> side(point, since)),
                    repair.ranges(group, from, data),
                    row.volumes().stream().map(id -> metadata.volume(id).volume()).toList(),
                    data);
        }

        private PointSide side(ReplicationPoint point, Optional<PointMarks> since) {
            return new PointSide(
                    volume -> data.reader(row.volumes().get(volume), point.snapshot(volume)),
                    groups.marks(group, point),
                    since);
        }

        private Next finish(PointTransfer transfer) {
            close();
            if (state.reverts()) {
                status =
                        status.working()
                                .withPeer(
                                        status.peerCluster(),
                                        status.peerRole().filter(_ -> state.forced()));
                store(state.promoted());
                // The next step calls the remote, whose hang must not delay other promotions.
                return Next.AFTER_PERIOD;
            }
            return state.pending()
                    .filter(point -> point.kind() == ReplicationPoint.Kind.RECEIVED)
                    .map(point -> commit(transfer, groups.marks(group, point)))
                    .orElseGet(() ->
                            store(
                                    state.taking(
                                            ReplicationPoint.Kind.RECEIVED,
                                            Math.max(
                                                    transfer.atMillis(),
                                                    state.newest()
                                                            .map(ReplicationPoint::atMillis)
                                                            .orElse(0L)))));
        }

        private Next commit(PointTransfer transfer, PointMarks local) {
            close();
            status =
                    status.syncedAt(transfer.atMillis())
                            .working()
                            .transferred(
                                    transfer.cursor()
                                            .map(PointTransfer.Cursor::doneBytes)
                                            .orElse(0L),
                                    Math.max(0, now - transfer.startedMillis()));
            store(state.committed(local));
            repair.committed(group);
            if (state.role() == GroupRole.PROMOTING
                    || !status.peerRole().equals(Optional.of(GroupRole.PRIMARY))) {
                return Next.NOW;
            }
            call(PeerCall.Action.RELEASE_POINT, transfer.source().point());
            return Next.AFTER_PERIOD;
        }

        private GroupOffer call(PeerCall.Action action, long point) {
            // A damaged replica confirms nothing, so that it becomes late at the primary.
            long lag =
                    state.role().offers()
                                    || group.view().health().defect().isPresent()
                                    || status.syncedMillis() == 0
                            ? -1
                            : Math.max(0, now - status.syncedMillis());
            calling = true;
            GroupOffer offer =
                    remote.call(
                            name,
                            new PeerCall(
                                    row.id(),
                                    group.cluster().toString(),
                                    state.role(),
                                    lag,
                                    action,
                                    point,
                                    status.lastBytes(),
                                    status.lastMillis(),
                                    state.generation()));
            calling = false;
            offer.check();
            status = status.withPeer(offer.cluster(), Optional.of(offer.groupRole()));
            return offer;
        }

        private Next idle() {
            status = status.working();
            store(state);
            return Next.AFTER_PERIOD;
        }

        /**
         * A planned promotion ends with its failure, so that it cannot take effect long after the
         * operator has given up.
         */
        void failed(StorageException cause) {
            status =
                    status.failed(
                            String.valueOf(cause.getMessage()),
                            calling && cause.code() == ErrorCode.UNAVAILABLE);
            try {
                store(
                        state.role() == GroupRole.PROMOTING && !state.reverts()
                                ? state.as(GroupRole.REPLICA)
                                : state);
                // A newer point may be readable, or smaller.
                if (!state.reverts()
                        && state.transfer().isPresent()
                        && ((cause.code() == ErrorCode.IO
                                        && state.transfer()
                                                .get()
                                                .cursor()
                                                .filter(cursor ->
                                                        cursor.doneBytes() > MAX_DISCARDED_BYTES)
                                                .isEmpty())
                                || (cause.code() == ErrorCode.NO_SPACE
                                        && state.transfer().get().cursor().isEmpty()))) {
                    call(PeerCall.Action.RELEASE_POINT, state.transfer().get().source().point());
                }
            } catch (StorageException e) {
                cause.addSuppressed(e);
            }
        }

        private Next store(ReplicationState next) {
            metadata.submit(
                    new Command.AdvanceReplication(name, row.id(), row.step(), next, status),
                    Answer.Done.class);
            return Next.NOW;
        }
    }
}
