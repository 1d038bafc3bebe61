package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A row of the volumes table.
 *
 * @param id the key
 * @param name the volume's name, which is unique among volumes that are not deleted
 * @param sizeBytes the volume's size: a positive multiple of {@code blockBytes}
 * @param extentBytes the size of every extent except possibly the last; a multiple of 1 MiB
 * @param extents the extents, in the order of their offsets
 * @param policy the volume's redundancy, rate limits and encryption key
 * @param lease the volume's current coordinator and epoch
 * @param grownIn the lease epoch during which the name, size, policy or list of permitted nodes
 *     last changed; 0 if none of them ever changed. The coordinator of that epoch still works with
 *     the old values
 * @param origin the parent snapshot of a clone, which supplies its unwritten blocks; empty for any
 *     other volume, whose unwritten blocks read as zeros
 * @param deleted whether the volume was deleted, and is kept only for its snapshots or their clones
 * @param publications the nodes that may use the volume
 * @param flattening whether a user has asked this clone to copy its parent's data
 * @param trimmed whether this deleted volume has freed the blocks that no snapshot needs
 * @param blockBytes the logical block size that NVMe hosts see, 512 or 4096. It never changes, and
 *     also applies to the volume's snapshots
 * @param labels the keys and values that users attached to it, sorted by key
 * @param formerNames its earlier names that are still reserved, oldest first. NBD clients reach it
 *     under these too, and no other volume can take them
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
        Publications publications,
        boolean flattening,
        boolean trimmed,
        int blockBytes,
        Map<String, String> labels,
        List<String> formerNames) {

    /** The default logical block size. */
    public static final int DEFAULT_BLOCK_BYTES = 512;

    /** Creates a volume that has never grown and is not a clone. */
    public VolumeRow(
            VolumeId id,
            String name,
            long sizeBytes,
            long extentBytes,
            List<ExtentId> extents,
            VolumePolicy policy,
            Lease lease) {
        this(
                id,
                name,
                sizeBytes,
                extentBytes,
                extents,
                policy,
                lease,
                0,
                Optional.empty(),
                false,
                Publications.NONE,
                false,
                false,
                DEFAULT_BLOCK_BYTES,
                Map.of(),
                List.of());
    }

    /** Copies the collections, and checks the block size. */
    public VolumeRow {
        extents = List.copyOf(extents);
        labels = Labels.sorted(labels);
        formerNames = List.copyOf(formerNames);
        if (!isBlockSize(blockBytes)) {
            throw new IllegalArgumentException("invalid block size: " + blockBytes);
        }
    }

    /** Whether a volume can have this logical block size. */
    public static boolean isBlockSize(int bytes) {
        return bytes == DEFAULT_BLOCK_BYTES || bytes == 4096;
    }

    /** Returns a copy with this logical block size. */
    public VolumeRow withBlockBytes(int bytes) {
        return copy().with(VolumeRow::blockBytes, bytes).build();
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
        return copy().with(VolumeRow::id, other).with(VolumeRow::extents, slices).build();
    }

    /** Returns a copy with these labels. */
    public VolumeRow withLabels(Map<String, String> next) {
        return copy().with(VolumeRow::labels, next).build();
    }

    /** Returns a copy with this name and these former names. */
    public VolumeRow withNames(String next, List<String> former) {
        return copy().with(VolumeRow::name, next).with(VolumeRow::formerNames, former).build();
    }

    /** Returns a copy whose coordinator must start a new epoch. */
    public VolumeRow asOutgrown() {
        return copy().with(VolumeRow::grownIn, lease.epoch()).build();
    }

    /** Whether it has the label that lets several machines write to it, none as its owner. */
    public boolean isShared() {
        return "shared".equals(labels.get("access"));
    }

    /** Whether NBD clients reach the volume under this name. */
    public boolean answersTo(String wanted) {
        return name.equals(wanted) || formerNames.contains(wanted);
    }

    /** Returns a copy with this lease. */
    public VolumeRow withLease(Lease next) {
        return copy().with(VolumeRow::lease, next).build();
    }

    /** Returns the parent snapshot of a clone. An external source is none. */
    public Optional<Origin> parent() {
        return origin.filter(from -> !from.isExternal());
    }

    /** Whether the volume still reads from a {@link SourceRow backup or NBD export}. */
    public boolean hasSource() {
        return origin.filter(Origin::isExternal).isPresent();
    }

    /** Returns a copy with this parent snapshot, or without one. */
    public VolumeRow withOrigin(Optional<Origin> from) {
        return copy().with(VolumeRow::origin, from)
                .with(VolumeRow::flattening, flattening && from.isPresent())
                .build();
    }

    /** Returns a copy that is marked as deleted, and reserves no former names. */
    public VolumeRow asDeleted() {
        return copy().with(VolumeRow::deleted, true)
                .with(VolumeRow::formerNames, List.of())
                .build();
    }

    /** Returns a copy of a clone that is to copy its parent's data. */
    public VolumeRow asFlattening() {
        return copy().with(VolumeRow::flattening, true).build();
    }

    /** Returns a copy of a deleted volume that has freed the blocks that no snapshot needs. */
    public VolumeRow asTrimmed() {
        return copy().with(VolumeRow::trimmed, true).build();
    }

    /**
     * Whether the volume is a {@link DeletedVolume}, which keeps all its data. It becomes {@link
     * #deleted} only when it is purged.
     */
    public boolean recoverable() {
        return !deleted
                && !publications.rows().isEmpty()
                && publications.rows().getFirst().storedNode().equals(DeletedVolume.NODE);
    }

    /** Whether the volume exists for its users: it is neither deleted nor recoverable. */
    public boolean live() {
        return !deleted && !recoverable();
    }

    /** Whether the volume is deleted, and may still have blocks that no snapshot needs. */
    public boolean needsTrim() {
        return deleted && !trimmed;
    }

    /** Returns a copy with this size, and with these extents appended. */
    public VolumeRow grown(long bytes, List<ExtentId> more) {
        List<ExtentId> all = Stream.concat(extents.stream(), more.stream()).toList();
        return copy().with(VolumeRow::sizeBytes, bytes)
                .with(VolumeRow::extents, all)
                .with(VolumeRow::grownIn, lease.epoch())
                .build();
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
        return copy().with(VolumeRow::grownIn, changedIn)
                .with(VolumeRow::publications, next)
                .build();
    }

    /**
     * Returns a copy with this policy. The coordinator must start a new epoch, unless only the
     * wrapping of the key changed.
     */
    public VolumeRow withPolicy(VolumePolicy next) {
        boolean wrapped = next.sameKey(policy) && next.withKey(policy.key()).equals(policy);
        return copy().with(VolumeRow::policy, next)
                .with(VolumeRow::grownIn, wrapped ? grownIn : lease.epoch())
                .build();
    }

    /** Whether the name, size, publications or policy changed during the coordinator's epoch. */
    public boolean outgrown() {
        return lease.holder().isPresent() && lease.epoch() == grownIn;
    }

    /**
     * Returns the name in its mirror labels. That marks a replica, whose content may be incomplete,
     * for a rebuild of lost tables.
     */
    public String nameOnDevices() {
        return name
                + (publications.of(ReplicationRow.NODE).isPresent()
                        ? ReplicationRow.MIRROR_SUFFIX
                        : "");
    }

    private Copy<VolumeRow> copy() {
        return Copy.of(VolumeRow.class, this);
    }
}
