package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.RewriteProgress.Checkpoint;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.snapshot.VolumeExports;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A volume that is attached for one attempt at a rewrite. It counts the written bytes against the
 * reservation. Thread-safe.
 */
public final class RewriteTarget implements SnapshotCopy.Target, AutoCloseable {

    /** The time in which a device reclaims the space of discarded data. */
    private static final Duration RECLAIM_TIMEOUT = Duration.ofSeconds(20);

    /** The least data between two checkpoints, each of which costs a flush. */
    private static final long CHECKPOINT_BYTES = 16 << 20;

    private final RewriteAttempt attempt;
    private final BulkExport export;
    private final BulkClient client;

    /** Whether the writes are counted before compression. */
    private boolean reservedPlain;

    /** Counts the writes in the unit of the reservation, from the first one on. */
    private Optional<StoredBytes> written = Optional.empty();

    /** The extents that earlier attempts have completed. */
    private int resumedExtents;

    /** The last checkpoint; empty if this attempt records none. */
    private Optional<Checkpoint> checkpoint = Optional.empty();

    /** Whether the mapping tables have recorded a loss since {@link #useCheckpoints}. */
    private BooleanSupplier lostWrites = () -> false;

    private final AtomicLong sinceCheckpoint = new AtomicLong();

    RewriteTarget(VolumeExports exports, RewriteAttempt attempt) {
        this.attempt = attempt;
        this.export = exports.export(attempt.volume(), attempt.exportName());
        this.client = exports.attach(export, attempt.volume().id());
    }

    public VolumeRow volume() {
        return attempt.volume();
    }

    public BulkExport export() {
        return export;
    }

    /**
     * Continues from the rewrite's checkpoint if that is still valid, and records new ones. Call it
     * before the first write.
     *
     * @param view reads the volume's current rows
     */
    void useCheckpoints(Supplier<VolumeView> view) {
        long losses = losses(view.get());
        lostWrites = () -> losses(view.get()) != losses;
        resumedExtents = attempt.row().completeExtents(losses);
        checkpoint = Optional.of(new Checkpoint(resumedExtents, losses));
        attempt.setCheckpoint(checkpoint.filter(_ -> resumedExtents > 0));
    }

    private static long losses(VolumeView view) {
        return view.extents().stream().mapToLong(ExtentRow::lossyActivations).sum();
    }

    private void requireNoLoss() {
        if (lostWrites.getAsBoolean()) {
            throw new StorageException(
                    ErrorCode.IO, "unflushed writes were lost in volume '" + volume().name() + "'");
        }
    }

    @Override
    public long resumesAt() {
        return resumedExtents * volume().extentBytes();
    }

    @Override
    public void completeBelow(long offset) {
        int extents = (int) (offset / volume().extentBytes());
        if (checkpoint.isPresent()
                && extents > checkpoint.get().extents()
                && sinceCheckpoint.get() >= CHECKPOINT_BYTES) {
            sinceCheckpoint.set(0);
            client.flush(this::requireNoLoss);
            checkpoint = Optional.of(new Checkpoint(extents, checkpoint.get().losses()));
            attempt.setCheckpoint(checkpoint);
        }
    }

    /** Adds what earlier attempts have stored in their complete extents. */
    private ExtentBytes withResumed(ExtentBytes bytes) {
        for (int i = 0; i < resumedExtents; i++) {
            bytes.addAt(i * volume().extentBytes(), attempt.row().progress().written().get(i));
        }
        return bytes;
    }

    /** Returns the whole reservation. */
    public ExtentBytes reserved() {
        return attempt.reserved();
    }

    /** Whether the reservation counts on the space of data that must be discarded first. */
    public boolean needsReplacedSpace() {
        return attempt.written().total() > 0;
    }

    /** Counts the writes before compression, which saves CPU time. */
    synchronized void countPlain() {
        reservedPlain = true;
    }

    private synchronized StoredBytes written() {
        if (written.isEmpty()) {
            written =
                    Optional.of(
                            reservedPlain
                                    ? StoredBytes.plain(volume())
                                    : StoredBytes.atMost(volume()));
            attempt.setWritten(withResumed(written.get().bytes()));
        }
        return written.get();
    }

    /** Sets the bytes that another program has written. */
    public void setWritten(ExtentBytes bytes) {
        attempt.setWritten(bytes);
    }

    /**
     * Zeros the volume from {@link #resumesAt} up to an offset. The space that this frees stays
     * reserved.
     */
    public void discard(long end) {
        discardWith(() -> SnapshotCopy.zeroAllocated(export, Math.min(end, client.bytes()), this));
    }

    /**
     * Zeros ranges that include all that the rewrite has written from {@link #resumesAt} on. The
     * space that this frees stays reserved.
     *
     * <p>A mirror with a damaged map page also lists unchanged blocks. This attempt or an earlier
     * one may thus have zeroed blocks that the next listing lacks.
     *
     * @return the ranges to copy from {@code wanted}, which include those blocks
     */
    SnapshotCopy.Ranges discard(SnapshotCopy.Ranges changes, SnapshotSource wanted) {
        discardWith(() -> SnapshotCopy.zero(changes, this));
        return SnapshotCopy.withMissing(changes, wanted, export, resumesAt());
    }

    private void discardWith(Runnable zeroing) {
        boolean counted = needsReplacedSpace();
        if (counted) {
            attempt.awaitReservation();
        }
        zeroing.run();
        // An earlier report would keep the space from other volumes twice: as used and as reserved.
        if (counted) {
            attempt.setWritten(withResumed(new ExtentBytes(volume())));
            attempt.reportNow();
        }
    }

    @Override
    public void write(long offset, byte[] data, int from, int count) {
        if (offset + count <= resumesAt()) {
            return;
        }
        sinceCheckpoint.addAndGet(count);
        Polling.retry(
                RECLAIM_TIMEOUT,
                Set.of(ErrorCode.NO_SPACE),
                () -> {
                    client.write(offset, data, from, count);
                    written().write(offset, data, from, count);
                });
    }

    @Override
    public void zero(long offset, long length) {
        client.zero(offset, length);
    }

    @Override
    public void flush() {
        client.flush();
    }

    @Override
    public void close() {
        client.close();
    }
}
