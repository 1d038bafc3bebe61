package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.SnapshotRow;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A process that creates, verifies, restores, copies and prunes backups with as many parts and
 * packs as a full volume has, but with few blocks in each: four packs for each part of 128 MiB.
 */
final class LargeVolume implements BackupSource {
    /** What each backup writes in every part. The last one trims all but {@link #SURVIVOR}. */
    private static final List<Span> CHANGES =
            List.of(new Span(0, 4), new Span(4, 1), new Span(5, 1), new Span(6, 1));

    private static final int SURVIVOR = 3;

    private final int parts;
    private final int number;

    private LargeVolume(int parts, int number) {
        this.parts = parts;
        this.number = number;
    }

    /** The arguments are a directory, and the volume's size in GiB. */
    public static void main(String[] args) throws IOException, RocksDBException {
        RocksDB.loadLibrary();
        int parts = Integer.parseInt(args[1]) * 8;
        Environment environment =
                new Environment(
                        Blocks.SIZE,
                        InlineExecutor::new,
                        InstantSource.system(),
                        ModelBackups.ANONYMOUS,
                        System.out::println,
                        "",
                        Optional.empty());
        try (Backups backups =
                new Backups(
                        new OffHeapStore(Path.of(args[0])),
                        Optional.empty(),
                        new PlainCompression(),
                        environment)) {
            for (int number = 0; number <= CHANGES.size(); number++) {
                backups.create(new LargeVolume(parts, number), "b" + number, false, _ -> {});
            }
            List<Backup> all = backups.list(Optional.of(ModelVolume.NAME));
            assertEquals(
                    List.of(),
                    backups.verify(all).stream()
                            .flatMap(checked -> checked.damage().stream())
                            .toList());
            assertEquals(7L * parts, restoredBlocks(backups, all.get(CHANGES.size() - 1)));
            try (Backups target =
                    new Backups(
                            new OffHeapStore(Files.createDirectory(Path.of(args[0], "copy"))),
                            Optional.empty(),
                            new PlainCompression(),
                            environment)) {
                assertEquals(all.size(), StoreCopyTest.copy(backups, target).copied().size());
                assertEquals(
                        7L * parts,
                        restoredBlocks(target, target.find(ModelVolume.NAME, Optional.of("b3"))));
            }
            assertEquals(CHANGES.size(), prune(backups, ModelVolume.NAME, 1).deleted().size());
            Backup repacked = backups.find(ModelVolume.NAME, Optional.empty());
            assertNotEquals(all.getLast().map(), repacked.map());
            assertEquals(parts, restoredBlocks(backups, repacked));
        }
    }

    private static long restoredBlocks(Backups backups, Backup backup) {
        AtomicLong blocks = new AtomicLong();
        RestoreTarget checking =
                new RestoreTarget() {
                    @Override
                    public void write(long offset, byte[] data, int from, int count) {
                        assertEquals(offset, ByteBuffer.wrap(data).getLong(from));
                        blocks.addAndGet(count / Blocks.SIZE);
                    }

                    @Override
                    public void flush() {}
                };
        backups.restoreTo(backup, checking, false, _ -> {});
        return blocks.get();
    }

    @Override
    public ClusterId cluster() {
        return ModelVolume.CLUSTER;
    }

    @Override
    public String volume() {
        return ModelVolume.NAME;
    }

    @Override
    public int blockBytes() {
        return 512;
    }

    @Override
    public boolean encrypted() {
        return false;
    }

    @Override
    public SnapshotRow snapshot() {
        return new SnapshotRow(
                new SnapshotId(number + 1),
                new VolumeId(1),
                "s",
                parts * Leaf.BYTES,
                0,
                List.of(new ExtentCut(new ExtentId(1), 1, number)));
    }

    @Override
    public void data(long from, long end, Consumer<SnapshotSource.Changed> use) {
        assertEquals(0, number, "only the first backup is full");
        report(use);
    }

    @Override
    public void changes(
            SnapshotMark since, long earlierBytes, Consumer<SnapshotSource.Changed> use) {
        report(use);
    }

    private void report(Consumer<SnapshotSource.Changed> use) {
        boolean data = number < CHANGES.size();
        List<Span> spans =
                data
                        ? List.of(CHANGES.get(number))
                        : List.of(new Span(0, SURVIVOR), new Span(SURVIVOR + 1, 3));
        for (int part = 0; part < parts; part++) {
            for (Span span : spans) {
                use.accept(
                        new SnapshotSource.Changed(
                                part * Leaf.BYTES + (long) span.first() * Blocks.SIZE,
                                (long) span.count() * Blocks.SIZE,
                                data));
            }
        }
    }

    /** Each block begins with its offset. */
    @Override
    public Reader open() {
        return new Reader() {
            @Override
            public byte[] read(long offset, int length) {
                ByteBuffer bytes = ByteBuffer.allocate(length);
                for (int at = 0; at < length; at += Blocks.SIZE) {
                    bytes.putLong(at, offset + at);
                }
                return bytes.array();
            }

            @Override
            public void close() {}
        };
    }
}
