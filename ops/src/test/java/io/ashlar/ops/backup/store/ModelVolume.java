package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A sparse volume in memory, of which a test takes snapshots. Each block's content is unique. */
final class ModelVolume {
    static final String NAME = "db";
    static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));

    /** Three parts, and a last block that is incomplete. */
    static final long SIZE = 2 * Leaf.BYTES + 100L * Blocks.SIZE + 512;

    /** The last change of a block. */
    private record Change(long seq, boolean data) {}

    private final ClusterId cluster;
    private final long id;
    private final NavigableMap<Long, Change> blocks = new TreeMap<>();
    private long seq;
    private long snapshots;
    int blockBytes = 512;
    String name = NAME;

    ModelVolume() {
        this(CLUSTER, 1);
    }

    ModelVolume(ClusterId cluster, long id) {
        this.cluster = cluster;
        this.id = id;
    }

    /** A volume of another cluster that was restored from a snapshot of this one. */
    static ModelVolume restored(ClusterId cluster, long id, Snapshot from) {
        ModelVolume volume = new ModelVolume(cluster, id);
        volume.blocks.putAll(from.blocks);
        volume.seq = from.blocks.values().stream().mapToLong(Change::seq).max().orElse(0);
        return volume;
    }

    /** The same volume in a cluster that is later restored to this moment. */
    ModelVolume copy() {
        ModelVolume copy = new ModelVolume(cluster, id);
        copy.blocks.putAll(blocks);
        copy.seq = seq;
        copy.snapshots = snapshots;
        return copy;
    }

    ModelVolume write(int part, int first, int count) {
        return change(part, first, count, true);
    }

    ModelVolume trim(int part, int first, int count) {
        return change(part, first, count, false);
    }

    private ModelVolume change(int part, int first, int count, boolean data) {
        seq++;
        for (int block = first; block < first + count; block++) {
            blocks.put((long) part * Leaf.BLOCKS + block, new Change(seq, data));
        }
        return this;
    }

    Snapshot snapshot(Instant time) {
        return snapshot(time, 1);
    }

    /** Takes a snapshot as one of a group of this size. */
    Snapshot snapshot(Instant time, int groupSize) {
        snapshots++;
        SnapshotRow row =
                new SnapshotRow(
                        new SnapshotId(snapshots),
                        new VolumeId(id),
                        "s" + snapshots,
                        SIZE,
                        time.toEpochMilli(),
                        List.of(new ExtentCut(new ExtentId(1), 1, seq)));
        SnapshotGroup group =
                new SnapshotGroup(new SnapshotId(1), groupSize, SnapshotGroup.Stage.TAKEN, 1);
        Snapshot snapshot =
                new Snapshot(cluster, row.inGroup(group), blockBytes, new TreeMap<>(blocks));
        snapshot.volume = name;
        return snapshot;
    }

    static final class Snapshot implements BackupSource {
        BackupOwner owner = BackupOwner.OPERATOR;
        Map<String, String> labels = Map.of();
        Optional<KnownBackups> known = Optional.empty();
        Optional<BackupDetails.Schedule> schedule = Optional.of(new BackupDetails.Schedule(9, 60));
        Optional<SavedVolume> settings = Optional.empty();
        private String volume = NAME;

        private final ClusterId cluster;
        private final SnapshotRow row;
        private final int blockBytes;
        private final NavigableMap<Long, Change> blocks;

        private Snapshot(
                ClusterId cluster,
                SnapshotRow row,
                int blockBytes,
                NavigableMap<Long, Change> blocks) {
            this.blockBytes = blockBytes;
            this.cluster = cluster;
            this.row = row;
            this.blocks = blocks;
        }

        @Override
        public ClusterId cluster() {
            return cluster;
        }

        @Override
        public String volume() {
            return volume;
        }

        @Override
        public Optional<SavedVolume> settings() {
            return settings;
        }

        @Override
        public int blockBytes() {
            return blockBytes;
        }

        @Override
        public Map<String, String> labels() {
            return labels;
        }

        @Override
        public BackupDetails details() {
            return new BackupDetails(
                    owner,
                    schedule,
                    known,
                    List.of(),
                    settings.flatMap(SavedVolume::adopted),
                    Map.of(),
                    "");
        }

        @Override
        public boolean encrypted() {
            return false;
        }

        @Override
        public SnapshotRow snapshot() {
            return row;
        }

        @Override
        public void data(long from, long end, Consumer<SnapshotSource.Changed> use) {
            blocks.subMap(from / Blocks.SIZE, Blocks.covering(end))
                    .forEach((block, change) -> {
                        if (change.data) {
                            use.accept(run(block, true));
                        }
                    });
        }

        @Override
        public void changes(
                SnapshotMark since, long earlierBytes, Consumer<SnapshotSource.Changed> use) {
            blocks.forEach((block, change) -> {
                if (change.seq > since.places().getFirst().seq()) {
                    use.accept(run(block, change.data));
                }
            });
        }

        private static SnapshotSource.Changed run(long block, boolean data) {
            return new SnapshotSource.Changed(block * Blocks.SIZE, length(block), data);
        }

        private static int length(long block) {
            return (int) Math.min(Blocks.SIZE, SIZE - block * Blocks.SIZE);
        }

        @Override
        public Reader open() {
            return new Reader() {
                @Override
                public byte[] read(long offset, int length) {
                    ByteBuffer bytes = ByteBuffer.allocate(length);
                    for (long block = offset / Blocks.SIZE; bytes.hasRemaining(); block++) {
                        bytes.put(content(block));
                    }
                    return bytes.array();
                }

                @Override
                public void close() {}
            };
        }

        private ByteBuffer content(long block) {
            ByteBuffer bytes = ByteBuffer.allocate(length(block));
            Change change = blocks.get(block);
            return change != null && change.data
                    ? bytes.putLong(0, block).putLong(bytes.capacity() - Long.BYTES, change.seq)
                    : bytes;
        }

        /** The blocks that are not zeros, by number. */
        Map<Long, ByteBuffer> content() {
            Map<Long, ByteBuffer> content = new HashMap<>();
            data(
                    0,
                    SIZE,
                    run ->
                            content.put(
                                    run.offset() / Blocks.SIZE,
                                    content(run.offset() / Blocks.SIZE)));
            return content;
        }
    }

    /** Collects a restore in the form of {@link Snapshot#content()}. */
    static final class Restored implements RestoreTarget {
        private final Map<Long, ByteBuffer> written = new ConcurrentHashMap<>();
        private Map<Long, ByteBuffer> flushed = Map.of();

        @Override
        public void write(long offset, byte[] data, int from, int count) {
            for (int done = 0; done < count; done += Blocks.SIZE) {
                written.put(
                        (offset + done) / Blocks.SIZE,
                        ByteBuffer.wrap(data, from + done, Math.min(Blocks.SIZE, count - done)));
            }
        }

        @Override
        public void flush() {
            flushed = Map.copyOf(written);
        }

        Map<Long, ByteBuffer> content() {
            return flushed;
        }
    }
}
