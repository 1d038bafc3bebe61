package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.SegmentHeader;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import io.ashlar.dataplane.store.log.read.MapPrefetch;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The log's garbage collector. It picks a segment (the victim) and appends that segment's live data
 * to the log again, so that the next checkpoint can free the segment. It works in small steps on
 * the device thread, between requests. The victim is read in chunks, and the blocks of each chunk
 * are appended in volume order, which reduces fragmentation.
 *
 * <p>Live data consists of:
 *
 * <ul>
 *   <li>the blocks that a block map points to;
 *   <li>the complete records of changes that the mirror does not yet know to be committed, because
 *       a new coordinator may need to replay them on other mirrors;
 *   <li>the stored pages of the block maps.
 * </ul>
 *
 * <p>Victims are chosen by the cost-benefit policy of Rosenblum and Ousterhout, The Design and
 * Implementation of a Log-Structured File System, section 3.5: the space gained, times the age,
 * divided by the bytes moved.
 */
public final class Cleaner {

    private static final long RECORD_COST = 512;

    /** The budget charged for loading a map page, which takes about 0.1 ms. */
    private static final long FETCH_COST = 64 << 10;

    private final Device device;
    private final LogTail tail;
    private final Relocator relocator;
    private final ChunkReader chunks;
    private final IoTaskRunner ioTasks;
    private final BooleanSupplier outOfSpace;

    private Optional<Victim> victim = Optional.empty();
    private long movedBytes;
    private int mapReads;

    private static final class Victim {
        final int segment;
        final long generation;
        final double utilization;

        /** Verifies the changes that are moved as whole records. */
        final SegmentReader reader;

        /** The chunk in progress. It has records or blocks left. */
        Optional<Chunk> chunk = Optional.empty();

        /** The first chunk that has not been taken. */
        Optional<Chunk.Start> next;

        /** Whether map pages for the chunk are being read. */
        boolean awaitsMaps;

        Victim(Device device, int segment) {
            long start = device.segments.start(segment);
            long end = start + device.segments.segmentBytes();
            long salt = device.segments.salt(segment);
            this.segment = segment;
            this.generation = device.segments.generation(segment);
            this.utilization = device.segments.used(segment);
            this.reader = new SegmentReader(device.readable, end, salt);
            this.next =
                    Optional.of(
                            new Chunk.Start(
                                    start + device.superblock.unit(),
                                    end,
                                    salt,
                                    device.cache.locations().isEnabled()
                                            ? () -> firstNumber(device, segment, salt)
                                            : () -> Chunk.OUT_OF_ORDER));
        }

        /** Reads the segment's header. Any thread may call this. */
        private static long firstNumber(Device device, int segment, long salt) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
            device.readable.read(bytes, device.segments.start(segment));
            return SegmentHeader.decode(bytes.clear(), device.superblock.device(), segment)
                    .filter(header -> header.salt() == salt)
                    .map(SegmentHeader::firstNumber)
                    .orElse(Chunk.OUT_OF_ORDER);
        }
    }

    /**
     * Creates a cleaner that reads about {@code chunkBytes} of its victim at a time, and abandons
     * it once {@code outOfSpace}.
     */
    public Cleaner(
            Device device,
            LogTail tail,
            Appender appender,
            IoTaskRunner ioTasks,
            int chunkBytes,
            BooleanSupplier outOfSpace) {
        this.outOfSpace = outOfSpace;
        this.device = device;
        this.tail = tail;
        this.ioTasks = ioTasks;
        this.relocator = new Relocator(device, tail, appender);
        this.chunks = new ChunkReader(device, ioTasks, chunkBytes);
    }

    /** Returns the bytes of block data moved since the device was opened. */
    long movedBytes() {
        return movedBytes;
    }

    boolean active() {
        return victim.isPresent();
    }

    /** Returns the utilization that the current victim had when it was picked. */
    double victimUtilization() {
        return victim.orElseThrow().utilization;
    }

    /** Returns whether {@link #stepWithoutBlocking} can do nothing until a read completes. */
    boolean awaitsRead() {
        return victim.isPresent()
                && (victim.get().chunk.isEmpty() ? chunks.reading() : victim.get().awaitsMaps);
    }

    /** Returns whether a read in flight keeps a segment from being freed. */
    boolean pinsSegment() {
        return chunks.reading() || mapReads > 0;
    }

    /** Returns whether a segment with a utilization of at most {@code full} can be cleaned. */
    boolean mayPick(double full) {
        return device.segments.anyCleanable(tail.position().generation(), full);
    }

    /**
     * Starts on the best segment with a utilization of at most {@code full}; false if there is
     * none.
     */
    public boolean pick(double full) {
        return mayPick(full) && pickBefore(Long.MAX_VALUE, full);
    }

    /** Like {@link #pick}, among the segments before a generation. */
    boolean pickBefore(long generation, double full) {
        long now = tail.position().generation();
        int best = -1;
        double bestScore = -1;
        for (int i = 0; i < device.segments.count(); i++) {
            double score =
                    device.segments.cleanable(i, Math.min(now, generation), full)
                            ? score(i, now)
                            : -1;
            if (score > bestScore) {
                best = i;
                bestScore = score;
            }
        }
        if (best >= 0) {
            begin(best);
        }
        return best >= 0;
    }

    /**
     * Returns the highest cleanable segment from {@code first} on, within the utilization limit.
     */
    OptionalInt last(int first, double full) {
        long now = tail.position().generation();
        return IntStream.iterate(device.segments.count() - 1, i -> i >= first, i -> i - 1)
                .filter(i -> device.segments.cleanable(i, now, full))
                .findFirst();
    }

    /** Starts cleaning a segment. */
    void begin(int segment) {
        victim = Optional.of(new Victim(device, segment));
    }

    /** Leaves the victim, with the data that has not been moved. */
    private void abandon() {
        chunks.discard();
        victim = Optional.empty();
    }

    private double score(int segment, long now) {
        double used = device.segments.used(segment);
        double age = now - device.segments.generation(segment);
        return (1 - used) * age / (1 + used);
    }

    /**
     * Processes about {@code budget} bytes of the victim, live or dead, or fewer if map pages must
     * be loaded. Reads a chunk itself if its prefetch has not completed.
     */
    public void step(long budget) throws IOException {
        step(budget, budget, /* mayBlock= */ true);
    }

    /**
     * Moves about {@code budget} bytes, but stops at a chunk that is still being read, or after
     * about {@code distance} bytes of the victim, live or dead. Returns the distance covered.
     */
    long stepWithoutBlocking(long budget, long distance) throws IOException {
        return step(budget, distance, /* mayBlock= */ false);
    }

    /** Like {@link #stepWithoutBlocking}, but may wait for the disk instead of stopping. */
    long step(long budget, long distance, boolean mayBlock) throws IOException {
        long left = budget;
        long passed = 0;
        while (left > 0 && passed < distance && victim.isPresent()) {
            Victim v = victim.get();
            if (device.segments.generation(v.segment) != v.generation) {
                // Clients overwrote the remaining data, and a checkpoint freed the segment.
                abandon();
            } else if (outOfSpace.getAsBoolean()) {
                abandon();
            } else if (v.chunk.isPresent()) {
                if (v.awaitsMaps && !mayBlock) {
                    break;
                }
                long fetches = device.cache.fetches();
                long before = movedBytes;
                passed += moveNext(v, v.chunk.get());
                // However short a moved block is, the next checkpoint may store a page for it.
                left -=
                        RECORD_COST
                                + (movedBytes == before
                                        ? 0
                                        : Math.max(Blocks.SIZE, movedBytes - before));
                left -= (device.cache.fetches() - fetches) * FETCH_COST;
            } else if (v.next.isEmpty()) {
                // This is the end of the segment, or a damaged record. Live data after a damaged
                // record stays where it is, and keeps the segment in use.
                device.segments.cleaned(v.segment, v.generation);
                abandon();
            } else if (!takeChunk(v, v.next.get(), mayBlock)) {
                break;
            }
        }
        return passed;
    }

    private boolean takeChunk(Victim v, Chunk.Start start, boolean mayBlock) throws IOException {
        if (!mayBlock) {
            chunks.prefetch(start);
            if (chunks.reading()) {
                return false;
            }
        }
        Chunk chunk = chunks.take(start);
        v.chunk = Optional.of(chunk).filter(Chunk::hasRecords);
        v.next = chunk.next();
        v.next.ifPresent(chunks::prefetch);
        if (device.cached != null) {
            v.awaitsMaps = true;
            mapReads++;
            MapPrefetch.start(
                    device,
                    ioTasks,
                    relocator.uncachedMaps(chunk),
                    () -> {
                        v.awaitsMaps = false;
                        mapReads--;
                    });
        }
        return true;
    }

    /** Processes one record or the blocks of one map page, and returns their length. */
    private long moveNext(Victim v, Chunk chunk) throws IOException {
        long length;
        if (chunk.hasRecords()) {
            Chunk.Entry entry = chunk.takeRecord();
            movedBytes += relocator.moveRecord(v.reader, entry);
            length = (long) entry.frame().recordBytes() - entry.blockBytes();
        } else {
            List<Chunk.Block> blocks = chunk.takePage();
            movedBytes += relocator.moveBlocks(chunk, blocks);
            length = 0;
            for (Chunk.Block block : blocks) {
                length += block.length();
            }
        }
        if (!chunk.hasRecords() && !chunk.hasBlocks()) {
            chunks.recycle(chunk);
            v.chunk = Optional.empty();
        }
        return length;
    }
}
