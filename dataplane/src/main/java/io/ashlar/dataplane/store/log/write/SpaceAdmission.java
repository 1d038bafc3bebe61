package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.SpaceDemand.RefusedCopy;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which mirror may use a device's free space. It adds the reservations of rewrites and the
 * limits for resyncs to the {@link SpacePolicy}. Records that free space, or that repair blocks,
 * are always admitted. Runs on the device thread, except where noted.
 */
public final class SpaceAdmission {

    private final SpacePolicy policy;
    private final ReservedSpace reserved;
    private final CopyAdmission copies;
    private volatile PublishedSpace published;
    private volatile boolean fileSystemFull;

    public SpaceAdmission(Device device, SpacePolicy policy) {
        this.policy = policy;
        this.reserved = new ReservedSpace(policy.marginBytes());
        this.copies = new CopyAdmission(device);
        this.published = reserved.published(0);
    }

    /** Makes the current free space visible to other threads. */
    public void publish() {
        fileSystemFull = policy.isFileSystemFull();
        published = reserved.published(policy.withMarginBytes());
    }

    /** Returns the device's free space, including what is reserved. Thread-safe. */
    public long availableBytes() {
        return published.availableBytes();
    }

    /** Returns whether a full file system limits the free space. Thread-safe. */
    public boolean isFileSystemFull() {
        return fileSystemFull;
    }

    /** Returns the free space that one mirror may use. Thread-safe. */
    public long roomBytes(MirrorId mirror) {
        return published.roomBytes(mirror);
    }

    /** Returns the mirrors whose resync waits for space. Thread-safe. */
    public List<RefusedCopy> refusedCopies() {
        return copies.refused();
    }

    /** Selects the returning mirrors that may use the clients' headroom. Thread-safe. */
    public void exempt(Predicate<MirrorId> awaited) {
        copies.exempt(awaited);
    }

    /** Returns whether writes wait for a mirror. */
    public boolean isAwaited(MirrorId mirror) {
        return copies.isAwaited(mirror);
    }

    /** Replaces the reservations of rewrites. */
    public void reserve(List<MirrorReservation> reservations) {
        reserved.replace(reservations);
        publish();
    }

    /** Returns whether a mirror may append a record that adds these live bytes. */
    public boolean admits(MirrorState mirror, RecordType type, long liveBytesAdded) {
        if (!policy.admits(type, liveBytesAdded)) {
            return false;
        }
        long available = policy.availableBytes();
        return switch (type) {
            case WRITE -> reserved.admits(mirror.row.id(), liveBytesAdded, available);
            case COPY ->
                    copies.admits(
                            mirror, liveBytesAdded, available, reserved.unreserved(available));
            case ZERO, RESYNC, REPAIR, CUT, KEEP, COALESCE, COPY_ZEROS -> true;
            case RELOCATE, TAIL, MAP_PAGE, MAP_CHANGES, MAP_INDEX -> true;
        };
    }

    /** Called before an admitted record is appended. */
    public void appending(MirrorState mirror, RecordType type, long liveBytesAdded) {
        if (type == RecordType.WRITE) {
            reserved.admitted(mirror.row.id(), liveBytesAdded, policy.availableBytes());
        } else if (type == RecordType.RESYNC) {
            copies.resyncStarts(mirror);
        }
    }

    /** Called after a record was appended, with the change of the device's live bytes. */
    public void appended(MirrorState mirror, RecordType type, long grownBytes) {
        if (type == RecordType.WRITE || type == RecordType.ZERO) {
            reserved.grew(mirror.row.id(), grownBytes);
        }
        copies.appended(mirror, type == RecordType.COPY ? grownBytes : 0);
    }

    /** Returns to a mirror's reservation what compression has saved of its data. */
    public void compressed(MirrorId mirror, long savedBytes) {
        reserved.grew(mirror, -savedBytes);
    }

    /** Returns the share of the space for block data that is used or reserved, from 0 to 1. */
    public double fill() {
        return policy.fill(reserved.keptBytes());
    }

    /** Called when a record is refused for lack of space. */
    public void refused(MirrorState mirror, RecordType type) {
        if (type == RecordType.COPY) {
            copies.markRefused(mirror);
        }
        publish();
    }

    public void dropped(MirrorId mirror) {
        copies.dropped(mirror);
    }
}
