package io.ashlar.ops.replication;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.Ahead;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.snapshot.VolumeExports;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One of this cluster's snapshots, attached through NBD. Thread-safe. */
record NbdSnapshot(SnapshotSource source, BulkClient client) implements OpenPoints.Connection {
    private static final int IN_FLIGHT = 16;

    /** A list ends after this time, well within its request's timeout. */
    private static final Duration LIST_TIME = Duration.ofSeconds(2);

    private static final int LISTED_RANGES = 16_384;

    /** Ends a listing that has enough ranges. */
    private static final class ListFull extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static NbdSnapshot open(ClusterAccess cluster, SnapshotKey key) {
        ReplicationGroups groups = new ReplicationGroups(cluster);
        VolumeView view = cluster.volume(key.volume());
        SnapshotSource source =
                new VolumeExports(cluster).source(view, groups.snapshot(view, key.snapshot()));
        return new NbdSnapshot(source, source.open());
    }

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
        long began = System.nanoTime();
        List<ChangedRange> ranges = new ArrayList<>();
        try {
            long end =
                    source.list(
                            mark,
                            from,
                            () -> System.nanoTime() - began > LIST_TIME.toNanos(),
                            run -> {
                                if (ranges.size() == LISTED_RANGES) {
                                    throw new ListFull();
                                }
                                ranges.add(
                                        new ChangedRange(run.offset(), run.length(), run.data()));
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
        if (ranges.size() == 1) {
            return client.read(ranges.getFirst().offset(), (int) bytes);
        }
        ByteBuffer all = ByteBuffer.allocate((int) bytes);
        try (Ahead<byte[]> reads = new Ahead<>(IN_FLIGHT, all::put)) {
            ranges.forEach(
                    range -> reads.add(() -> client.read(range.offset(), (int) range.length())));
            reads.finish();
        }
        return all.array();
    }

    @Override
    public void close() {
        client.close();
    }
}
