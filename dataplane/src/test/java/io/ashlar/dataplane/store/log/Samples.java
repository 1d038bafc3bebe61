package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.ZeroRule;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.state.LocationMemory;
import io.ashlar.dataplane.store.log.state.MapMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Test values that the store's tests share. */
public final class Samples {

    static final ClusterId CLUSTER = TestValues.CLUSTER;
    static final DeviceId DEVICE = new DeviceId(new UUID(3, 4));
    static final MirrorId M1 = new MirrorId(1);
    static final MirrorId M2 = new MirrorId(2);

    private Samples() {}

    /** Returns the identity for a file system that does not expose its mount. */
    static PageCacheIdentity boot(String id) {
        return new PageCacheIdentity(id, "");
    }

    static DeviceEnvironment environment(String bootId, LongSupplier salts) {
        return new DeviceEnvironment(boot(bootId), salts, new MapMemory());
    }

    /** Returns an environment with random salts, and memory for the locations of some map pages. */
    static DeviceEnvironment withLocations(String bootId, long seed, int pages) {
        return new DeviceEnvironment(
                boot(bootId),
                new Random(seed)::nextLong,
                new MapMemory(LocationMemory.bytesFor(pages)));
    }

    public static MirrorLabel label(long extent, long blocks) {
        return new MirrorLabel(
                CLUSTER,
                new VolumeId(7),
                "vol",
                blocks << Blocks.SHIFT,
                new ExtentId(extent),
                0,
                blocks,
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a label whose lineage selects this rule. */
    static MirrorLabel label(long extent, long blocks, ZeroRule rule) {
        return label(extent, blocks)
                .withLineage(
                        switch (rule) {
                            case SKIP_NONE -> Optional.empty();
                            case SKIP_ZEROED -> Optional.of(new Lineage(5, 6, 1, Long.MAX_VALUE));
                            case SKIP_ZEROED_AND_UNWRITTEN -> Optional.of(Lineage.NONE);
                        });
    }

    /** Returns blocks of pseudo-random bytes for a seed. */
    static Payload payload(long seed, int blocks) {
        byte[] bytes = TestValues.random(seed, blocks << Blocks.SHIFT);
        return Payload.of(bytes);
    }

    /**
     * Returns blocks that compress to very different lengths, about half on average. Some do not
     * compress.
     */
    static Payload compressible(long seed, int blocks) {
        byte[] bytes = payload(seed, blocks).bytes();
        Random random = new Random(seed);
        for (int at = 0; at < bytes.length; at += Blocks.SIZE) {
            Arrays.fill(
                    bytes, at + random.nextInt(Blocks.SIZE - 100), at + Blocks.SIZE, (byte) 'x');
        }
        return Payload.of(bytes);
    }

    static StoreRequest.Append write(long epoch, long seq, long first, Payload payload) {
        return write(epoch, seq, data(first, payload), 0);
    }

    static StoreRequest.Append write(long epoch, long seq, Change change, long floor) {
        return new StoreRequest.Append(
                new JournalRecord.Write(new Position(epoch, seq), change, floor));
    }

    static StoreRequest.Append zero(long epoch, long seq, BlockRange range, boolean trim) {
        return write(epoch, seq, new Change.Zero(range, trim), 0);
    }

    static Change.Data data(long first, Payload payload) {
        return new Change.Data(range(first, payload.blocks()), payload);
    }

    /** Returns a resync's copy of the first blocks of a page. */
    static StoreRequest.Append copy(int page, int blocks) {
        int[] indexes = IntStream.range(0, blocks).toArray();
        byte[] kinds = TestValues.filled(PageImage.DATA, blocks);
        PageImage image =
                new PageImage(page, indexes, new long[blocks], kinds, payload(page, blocks));
        return new StoreRequest.Append(new JournalRecord.CopyPage(image));
    }

    static BlockRange range(long first, int count) {
        return new BlockRange(first, count);
    }

    public static void format(Path directory, String size) {
        DeviceFormat.format(directory, DEVICE, CLUSTER, ByteSize.parse(size));
    }

    /** Formats a device with sectors of 512 bytes. */
    static void format(DeviceFiles files, long capacity, int segmentBytes) throws IOException {
        DeviceFormat.format(files, new Superblock(DEVICE, CLUSTER, capacity, segmentBytes, 512));
    }

    /** Also extends the log to the capacity, so that the file does not grow during a test. */
    static void formatAtFullSize(DeviceFiles files, long capacity, int segmentBytes)
            throws IOException {
        format(files, capacity, segmentBytes);
        files.open(LogFile.NAME).orElseThrow().write(ByteBuffer.allocate(1), capacity - 1);
    }

    static LogStore open(Path directory, FaultyFiles.Fault fault, LogOptions options)
            throws IOException {
        DeviceFiles files = new FaultyFiles(DirectoryFiles.hold(directory), fault);
        return LogStore.open(
                files, CLUSTER, DeviceEnvironment.of(directory, new MapMemory()), options);
    }
}
