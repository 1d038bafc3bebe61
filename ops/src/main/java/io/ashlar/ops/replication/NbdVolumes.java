package io.ashlar.ops.replication;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.action.VolumeExports;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.Ahead;
import io.ashlar.ops.backup.SnapshotSource;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Reads and writes this cluster's replicated volumes through NBD. Thread-safe. */
final class NbdVolumes implements ReplicaVolumes {
    private static final int IN_FLIGHT = 16;

    /** One list covers at most this much of a volume, which bounds its duration. */
    private static final long LISTED_BYTES = 64L << 30;

    private static final int LISTED_RANGES = 16_384;

    private final ReplicationGroups groups;
    private final VolumeExports exports;

    /** Bounds the memory of all groups that share this instance. */
    private final Semaphore pieces = new Semaphore(IN_FLIGHT, true);

    /** Ends a listing that has enough ranges. */
    private static final class ListFull extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    NbdVolumes(ClusterAccess cluster) {
        this.groups = new ReplicationGroups(cluster);
        this.exports = new VolumeExports(cluster);
    }

    @Override
    public PointReader reader(VolumeId volume, SnapshotId snapshot) {
        VolumeView view = groups.volume(volume);
        SnapshotSource source =
                exports.source(view.volume().name() + "@" + groups.snapshot(view, snapshot).name());
        if (!source.snapshot().id().equals(snapshot)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND, "'" + source.name() + "' was replaced meanwhile");
        }
        return new Snapshot(source);
    }

    private record Snapshot(SnapshotSource source) implements PointReader {
        @Override
        public ChangeList changes(Optional<String> since, long from) {
            long size = source.snapshot().sizeBytes();
            Optional<SnapshotMark> mark =
                    since.flatMap(SnapshotMark::parse)
                            .filter(found -> found.volume().equals(source.snapshot().volume()));
            if (mark.isPresent() != since.isPresent()
                    || from < 0
                    || from >= size
                    || from % Blocks.SIZE != 0) {
                throw new StorageException(
                        ErrorCode.INVALID, "the mark or the offset does not belong to this volume");
            }
            long end = Math.min(size, from + LISTED_BYTES);
            List<ChangedRange> ranges = new ArrayList<>();
            try {
                source.list(
                        mark,
                        from,
                        end,
                        run -> {
                            if (ranges.size() == LISTED_RANGES) {
                                throw new ListFull();
                            }
                            ranges.add(new ChangedRange(run.offset(), run.length(), run.data()));
                        });
                return new ChangeList(ranges, end == size ? ChangeList.END : end);
            } catch (ListFull _) {
                return new ChangeList(ranges, ranges.getLast().end());
            }
        }

        @Override
        public byte[] read(List<ChangedRange> ranges) {
            long size = source.snapshot().sizeBytes();
            long bytes = ranges.stream().mapToLong(ChangedRange::length).sum();
            if (ranges.size() > MAX_RANGES
                    || bytes > MAX_BYTES
                    || ranges.stream()
                            .anyMatch(range ->
                                    range.offset() < 0
                                            || range.length() < 1
                                            || range.length() > size - range.offset())) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "read at most %d ranges and %d bytes, inside the volume"
                                .formatted(MAX_RANGES, MAX_BYTES));
            }
            ByteBuffer all = ByteBuffer.allocate((int) bytes);
            try (BulkClient client = source.open();
                    Ahead<byte[]> reads = new Ahead<>(IN_FLIGHT, all::put)) {
                ranges.forEach(range ->
                        reads.add(() -> client.read(range.offset(), (int) range.length())));
                reads.finish();
            }
            return all.array();
        }
    }

    @Override
    public Writer writer(VolumeId volume, long publication) {
        VolumeRow row = groups.volume(volume).volume();
        BulkClient client =
                exports.attach(
                        exports.export(row, new PublishedName(row.name(), publication).toString()),
                        volume);
        if (client.bytes() < row.sizeBytes()) {
            client.close();
            throw new StorageException(
                    ErrorCode.FENCED,
                    "volume '" + row.name() + "' is not served with its new size yet");
        }
        return new Attached(client);
    }

    /** Its I/O errors pass, so they must not look like those of an unreadable point. */
    private record Attached(BulkClient client) implements Writer {
        @Override
        public void write(long offset, byte[] data, int from, int count) {
            run(() -> client.write(offset, data, from, count));
        }

        @Override
        public void zero(long offset, long length) {
            run(() -> client.zero(offset, length));
        }

        @Override
        public void flush() {
            run(client::flush);
        }

        private static void run(Runnable request) {
            try {
                request.run();
            } catch (StorageException e) {
                throw new StorageException(
                        e.code() == ErrorCode.IO ? ErrorCode.UNAVAILABLE : e.code(),
                        "cannot write the replica: " + e.getMessage(),
                        e);
            }
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Override
    public void runAll(List<Runnable> copies) {
        try (Ahead<Runnable> running = new Ahead<>(IN_FLIGHT, _ -> {})) {
            for (Runnable copy : copies) {
                running.add(() -> {
                    pieces.acquire();
                    try {
                        copy.run();
                        return copy;
                    } finally {
                        pieces.release();
                    }
                });
            }
            running.finish();
        }
    }
}
