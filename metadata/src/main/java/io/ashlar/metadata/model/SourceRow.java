package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The external source of a volume: the backup of an instant restore, or the NBD export of a live
 * import. The volume reads from it while its {@link Origin} is external. The row stays after that,
 * and after the volume's deletion, until a runner has released the backup's hold.
 *
 * @param id the id of the backup's hold
 * @param dataBytes the source's data in each extent
 * @param storedBytes the space that is reserved for it, which compression may reduce
 * @param version the number of changes of this row
 */
public record SourceRow(
        VolumeId volume,
        UUID id,
        RewriteSource source,
        List<Long> dataBytes,
        List<Long> storedBytes,
        Optional<Claim> claim,
        SourceProgress progress,
        long version) {

    /** The most sources of a cluster. */
    public static final int MAX_SOURCES = 1000;

    /**
     * The runner that serves a source.
     *
     * @param token the secret with which the runner identifies itself to the coordinator
     */
    public record Claim(long runner, UUID token) {}

    /** Copies the lists. */
    public SourceRow {
        dataBytes = List.copyOf(dataBytes);
        storedBytes = List.copyOf(storedBytes);
    }

    /** Describes the source for the volume's users. It names no store or address. */
    public String description() {
        return source.kind() == RewriteSource.Kind.IMPORT
                ? "live import"
                : "instant " + source.description();
    }

    /** Returns the data in all extents. */
    public long totalBytes() {
        return dataBytes.stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Returns the data of an extent that has yet to be fetched. It includes what clients have read
     * or overwritten ahead of the copy.
     */
    public long remainingBytes(int extent) {
        if (extent < progress.extent() || extent >= dataBytes.size()) {
            return 0;
        }
        long copied =
                extent < progress.fetchedBytes().size() ? progress.fetchedBytes().get(extent) : 0;
        return Math.max(0, dataBytes.get(extent) - copied);
    }

    /** Returns the space that each mirror of an extent has reserved. */
    public Reservation reservation(int extent) {
        if (extent < progress.extent() || extent >= dataBytes.size()) {
            return new Reservation(0, 0);
        }
        double left = (double) remainingBytes(extent) / Math.max(1, dataBytes.get(extent));
        return new Reservation(storedBytes.get(extent), Math.round(left * storedBytes.get(extent)));
    }

    /** Returns the data that has been fetched or is no longer needed. */
    public long copiedBytes() {
        return totalBytes()
                - IntStream.range(0, dataBytes.size()).mapToLong(this::remainingBytes).sum();
    }

    /** Returns the progress of a copy that has not ended, from 0 to 99. */
    public int percent() {
        return Math.clamp(100 * copiedBytes() / Math.max(1, totalBytes()), 0, 99);
    }

    /** Returns the row for a volume that has got its id. */
    public SourceRow of(VolumeId created) {
        return copy().with(SourceRow::volume, created).build();
    }

    /** Returns the row after a runner has claimed it. */
    public SourceRow claimedBy(Claim next) {
        return copy().with(SourceRow::claim, Optional.of(next))
                .with(SourceRow::progress, progress.failed(""))
                .with(SourceRow::version, version + 1)
                .build();
    }

    /** Returns the row after a report of its runner. */
    public SourceRow with(SourceProgress next) {
        return copy().with(SourceRow::progress, next).with(SourceRow::version, version + 1).build();
    }

    /** Returns the row for another way to the same content, which a runner must open again. */
    public SourceRow with(RewriteSource next) {
        return copy().with(SourceRow::source, next)
                .with(SourceRow::claim, Optional.empty())
                .with(SourceRow::progress, progress.failed(""))
                .with(SourceRow::version, version + 1)
                .build();
    }

    private Copy<SourceRow> copy() {
        return Copy.of(SourceRow.class, this);
    }
}
