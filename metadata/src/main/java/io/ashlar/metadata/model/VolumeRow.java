package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A row of the volumes table.
 *
 * @param id the key
 * @param name the volume's name, which is unique among volumes that are not deleted
 * @param sizeBytes the volume's size: a multiple of 512, at least 512
 * @param extentBytes the size of every extent except possibly the last; a multiple of 1 MiB
 * @param extents the extents, in the order of their offsets
 * @param policy the volume's redundancy, rate limits and encryption key
 * @param lease the volume's current coordinator and epoch
 * @param grownIn the lease epoch during which the size, the policy or the list of permitted nodes
 *     last changed; 0 if none of them ever changed. The coordinator of that epoch still works with
 *     the old values
 * @param origin the parent snapshot of a clone, which supplies its unwritten blocks; empty for any
 *     other volume, whose unwritten blocks read as zeros
 * @param deleted whether the volume was deleted, and is kept only for clones of its snapshots
 * @param publications the nodes that may use the volume
 */
public record VolumeRow(
        VolumeId id,
        String name,
        long sizeBytes,
        long extentBytes,
        List<ExtentId> extents,
        VolumePolicy policy,
        Lease lease,
        long grownIn,
        Optional<Origin> origin,
        boolean deleted,
        Publications publications) {

    /** Creates a volume that is not published. */
    public VolumeRow(
            VolumeId id,
            String name,
            long sizeBytes,
            long extentBytes,
            List<ExtentId> extents,
            VolumePolicy policy,
            Lease lease,
            long grownIn,
            Optional<Origin> origin,
            boolean deleted) {
        this(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                policy,
                lease,
                grownIn,
                origin,
                deleted,
                Publications.NONE);
    }

    /** Creates a volume that has never grown and is not a clone. */
    public VolumeRow(
            VolumeId id,
            String name,
            long sizeBytes,
            long extentBytes,
            List<ExtentId> extents,
            VolumePolicy policy,
            Lease lease) {
        this(id, name, sizeBytes, extentBytes, extents, policy, lease, 0, Optional.empty(), false);
    }

    /** Copies the list. */
    public VolumeRow {
        extents = List.copyOf(extents);
    }

    /**
     * Returns the size of an extent: {@code extentBytes}, or the remainder for the last one.
     *
     * @param index the extent's position, from 0
     */
    public long extentSize(int index) {
        return Math.min(extentBytes, sizeBytes - index * extentBytes);
    }

    /** Returns a copy with these volume and extent ids. */
    public VolumeRow withIds(VolumeId other, List<ExtentId> slices) {
        return new VolumeRow(
                other,
                name,
                sizeBytes,
                extentBytes,
                slices,
                policy,
                lease,
                grownIn,
                origin,
                deleted,
                publications);
    }

    /** Returns a copy with this lease. */
    public VolumeRow withLease(Lease next) {
        return new VolumeRow(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                policy,
                next,
                grownIn,
                origin,
                deleted,
                publications);
    }

    /** Returns a copy with this parent snapshot, or without one. */
    public VolumeRow withOrigin(Optional<Origin> from) {
        return new VolumeRow(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                policy,
                lease,
                grownIn,
                from,
                deleted,
                publications);
    }

    /** Returns a copy that is marked as deleted. */
    public VolumeRow asDeleted() {
        return new VolumeRow(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                policy,
                lease,
                grownIn,
                origin,
                true,
                publications);
    }

    /** Returns a copy with this size, and with these extents appended. */
    public VolumeRow grown(long bytes, List<ExtentId> more) {
        List<ExtentId> all = Stream.concat(extents.stream(), more.stream()).toList();
        return new VolumeRow(
                id,
                name,
                bytes,
                extentBytes,
                all,
                policy,
                lease,
                lease.epoch(),
                origin,
                deleted,
                publications);
    }

    /** Returns a copy with these publications. The coordinator must start a new epoch. */
    public VolumeRow published(Publications next) {
        return withPublications(next, lease.epoch());
    }

    /** Returns a copy with these publications, for a volume without a coordinator. */
    public VolumeRow withPublications(Publications next) {
        return withPublications(next, grownIn);
    }

    private VolumeRow withPublications(Publications next, long changedIn) {
        return new VolumeRow(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                policy,
                lease,
                changedIn,
                origin,
                deleted,
                next);
    }

    /**
     * Returns a copy with this policy. The coordinator must start a new epoch, unless only the
     * wrapping of the key changed.
     */
    public VolumeRow withPolicy(VolumePolicy next) {
        boolean wrapped = next.sameKey(policy) && next.withKey(policy.key()).equals(policy);
        return new VolumeRow(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                next,
                lease,
                wrapped ? grownIn : lease.epoch(),
                origin,
                deleted,
                publications);
    }

    /** Whether the size, publications or policy changed during the current coordinator's epoch. */
    public boolean outgrown() {
        return lease.holder().isPresent() && lease.epoch() == grownIn;
    }
}
