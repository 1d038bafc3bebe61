package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.WriteBehind;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.PayloadBlock;
import io.ashlar.dataplane.store.log.format.QueuedMark;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.SegmentHeader;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Appends records to the log, on the device thread. Records collect in a buffer, which is written
 * when it is full and at {@link #flush}. A flush pads the last record to a sector boundary. A
 * sector that may have been synced is thus never rewritten, and a torn write cannot damage durable
 * data.
 *
 * <p>A batch that {@link CacheBypass} selects is submitted with direct I/O, and is still in flight
 * when the flush returns.
 *
 * <p>If {@code aheadBytes} is positive, zeros are written beyond the end of the log, for two
 * reasons. Each buffered write is padded to the end of its last page, so that the kernel need not
 * read that page from the disk. Before a small sync, file space that was never written is zeroed in
 * advance, because each sync into such space would force a commit of the file system's journal.
 */
public final class LogTail {

    private static final int PAGE = BatchMemory.PAGE;
    private static final byte[] ZEROS = new byte[PAGE];

    /** Zeroing ahead does not speed up syncs that are larger than this. */
    private static final long SMALL_SYNC = 64 << 10;

    /**
     * A filler record that every reader ignores, because its owner has a {@code birth} of 0, which
     * no mirror has.
     */
    private static final LogRecord FILLER =
            new LogRecord(
                    RecordType.ZERO, true, new Owner(1, 0), Position.START, 0, 1, 0, new byte[0]);

    private final Device device;
    private final Superblock superblock;
    private final DeviceFile log;
    private final DeviceFile mark;
    private final WriteBehind uncached;
    private final Segments segments;
    private final LongSupplier salts;
    private final BatchMemory memory;
    private final CacheBypass bypass = new CacheBypass();
    private final ByteBuffer tag =
            ByteBuffer.allocate(BlockTag.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final int aheadBytes;
    private final long firstNumber;

    private ByteBuffer buffer;
    private int segment = -1;
    private long previous;
    private long previousEnd;
    private long bufferAt;
    private long number;
    private long durable;
    private Optional<Staged> last = Optional.empty();
    private long written;
    private final AtomicLong directBytes = new AtomicLong();
    private long prepared = Long.MAX_VALUE;
    private volatile long unwritten = Long.MAX_VALUE;

    private record Staged(Framed record, int start, int bytes, long number) {}

    /** A record with the length of its payload in the log, and the blocks that get a tag. */
    private record Framed(LogRecord record, int payloadBytes, List<PayloadBlock> tagged) {}

    /** Creates a writer that continues the log at {@code from}, by default in a new segment. */
    public LogTail(
            Device device,
            LongSupplier salts,
            int batchBytes,
            int aheadBytes,
            boolean directWrites,
            LogPosition from) {
        this.device = device;
        this.superblock = device.superblock;
        this.log = device.log;
        this.mark = device.mark;
        this.uncached = directWrites ? log.uncached() : WriteBehind.through(log);
        this.segments = device.segments;
        this.salts = salts;
        this.aheadBytes = aheadBytes;
        this.memory = new BatchMemory(uncached, Math.max(batchBytes, 4 * superblock.unit()));
        this.buffer = memory.whole();
        this.previous = from.generation();
        this.previousEnd = from.end();
        this.number = from.number();
        this.firstNumber = from.number();
        this.durable = from.number() - 1;
    }

    /** Continues at this offset behind the last record, instead of in a new segment. */
    public void resumeAt(long at) {
        segment = segments.of(at - 1);
        bufferAt = at;
    }

    /** Returns the direct I/O selector, which must be told of each appended change. */
    public CacheBypass bypass() {
        return bypass;
    }

    /** Returns the number of the next record. */
    public long number() {
        return number;
    }

    /** Returns the current end of the log. */
    public LogPosition position() {
        return new LogPosition(previous, previousEnd, number);
    }

    /** Returns the bytes written since the previous call. */
    public long takeWritten() {
        long bytes = written;
        written = 0;
        return bytes;
    }

    /** Returns the bytes submitted with direct I/O so far. Thread-safe. */
    public long directBytes() {
        return directBytes.get();
    }

    /** Records that all records up to {@code through} are on stable storage. */
    void durable(long through) {
        durable = through;
    }

    long durable() {
        return durable;
    }

    /** Returns the length of the longest record that fits into a segment. */
    public int maxRecordBytes() {
        return superblock.segmentBytes() - superblock.unit();
    }

    /** Returns the unused bytes in the current segment. */
    public long remainingBytes() {
        return segment < 0 ? 0 : segments.start(segment) + superblock.segmentBytes() - end();
    }

    /** Returns whether the offset is in the buffer, and not yet in the file. */
    public boolean buffered(long at) {
        return segment >= 0 && at >= bufferAt && at < end();
    }

    /**
     * Returns whether the data at an offset found in a map may not have been written to the file
     * yet. Thread-safe. It can wrongly return true for offsets in the next segment of the file,
     * which does little harm because that segment is rarely in use.
     */
    public boolean maybeUnwritten(long at) {
        long from = unwritten;
        return at >= from && at - from < superblock.segmentBytes();
    }

    private long end() {
        return bufferAt + buffer.position();
    }

    /** Returns the bytes that follow each block of a new record. */
    int tagBytes() {
        return device.version >= DeviceTable.TAGS ? BlockTag.BYTES : 0;
    }

    /** Returns a record's maximum length, with tags and with padding to a sector boundary. */
    public long paddedBytes(int bodyBytes, int payloadBytes, int blocks) {
        long unit = superblock.unit();
        long bytes = RecordFrame.unpadded(bodyBytes, payloadBytes + blocks * tagBytes());
        return (bytes + unit - 1) / unit * unit;
    }

    /**
     * Appends a record and returns its offset. Starts a new segment if necessary; the caller must
     * ensure that one is free.
     *
     * @param payload the payload without tags
     */
    long append(LogRecord record, byte[] payload) throws IOException {
        List<PayloadBlock> tagged = tagBytes() == 0 ? List.of() : PayloadBlock.of(record, 0);
        Framed framed = new Framed(record, payload.length + tagged.size() * tagBytes(), tagged);
        long padded = paddedBytes(record.body().length, payload.length, tagged.size());
        if (padded > remainingBytes()) {
            nextSegment();
        }
        int bytes =
                Math.toIntExact(RecordFrame.unpadded(record.body().length, framed.payloadBytes()));
        if (padded > buffer.remaining()) {
            flushBefore(padded);
        }
        if (padded > buffer.remaining()) {
            buffer = memory.awaitWhole();
        }
        if (padded > remainingBytes()) {
            throw new IllegalStateException(
                    "a record of " + padded + " bytes is too large for a log segment");
        }
        long at = end();
        unwritten = bufferAt; // publish before any map points here
        if (padded > buffer.remaining()) {
            stream(framed, payload, (int) padded);
        } else {
            last = Optional.of(stage(framed, payload, bytes));
        }
        number++;
        previousEnd = number;
        return at;
    }

    private Staged stage(Framed framed, byte[] payload, int bytes) throws IOException {
        int start = buffer.position();
        put(framed, payload, bytes);
        return new Staged(framed, start, bytes, number);
    }

    /** Writes a record that is longer than the buffer in pieces. The buffer must be empty. */
    private void stream(Framed framed, byte[] payload, int padded) throws IOException {
        long end = end() + padded;
        put(framed, payload, padded);
        int padding = (int) (end - end());
        put(new byte[padding], 0, padding);
        writeOut();
    }

    private void header(Framed framed, int recordBytes, long number) {
        RecordFrame.encode(
                buffer,
                framed.record,
                segments.salt(segment),
                number,
                durable,
                !framed.tagged.isEmpty(),
                framed.payloadBytes(),
                recordBytes);
    }

    private void put(Framed framed, byte[] payload, int recordBytes) throws IOException {
        byte[] body = framed.record.body();
        header(framed, recordBytes, number);
        put(body, 0, body.length);
        put(ZEROS, 0, RecordFrame.payloadOffset(body.length) - RecordFrame.HEADER - body.length);
        if (framed.tagged.isEmpty()) {
            put(payload, 0, payload.length);
        }
        for (PayloadBlock block : framed.tagged) {
            long binding =
                    BlockTag.binding(
                            segments.salt(segment),
                            segments.generation(segment),
                            end(),
                            framed.record.owner().mirror(),
                            block.number());
            put(payload, block.offset(), block.length());
            put(tag.putLong(0, BlockTag.of(binding, block.checksum())).array(), 0, BlockTag.BYTES);
        }
    }

    /** Writes the buffer out whenever it is full. */
    private void put(byte[] bytes, int from, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (!buffer.hasRemaining()) {
                writeOut();
            }
            int n = Math.min(buffer.remaining(), length - done);
            buffer.put(bytes, from + done, n);
            done += n;
        }
    }

    /** Writes the buffered records. On return they would survive a process crash. */
    public void flush() throws IOException {
        flushBefore(0);
    }

    /**
     * Flushes, and limits the padding so that a record of {@code nextBytes} still fits the segment.
     */
    private void flushBefore(long nextBytes) throws IOException {
        if (buffer.position() == 0) {
            return;
        }
        // Pad a direct write to a page boundary. If it shared a file system block with another
        // direct write, the file system would make it wait for all writes in flight.
        int toPage = (int) (-end() & (Math.max(PAGE, superblock.unit()) - 1));
        if (bypass.bypasses(buffer.position())
                && last.isPresent()
                && toPage + nextBytes <= remainingBytes()) {
            pad(toPage);
            queue();
        } else {
            pad(-buffer.position() & (superblock.unit() - 1));
            writeOut();
        }
    }

    private void pad(int gap) {
        if (gap > 0) {
            Staged staged = last.orElseThrow();
            int end = buffer.position();
            buffer.limit(buffer.capacity()).position(staged.start);
            header(staged.record, staged.bytes + gap, staged.number);
            buffer.position(end);
            zeros(gap);
        }
    }

    private void queue() throws IOException {
        int bytes = buffer.position();
        if (uncached.write(buffer.flip(), bufferAt)) {
            directBytes.addAndGet(bytes);
            new QueuedMark(number - 1).write(mark);
            switchBuffer(memory.awaitNext(bytes), bytes);
        } else {
            switchBuffer(memory.whole(), bytes);
        }
    }

    /** Writes the buffer through the page cache, which first waits for all direct writes. */
    private void writeOut() throws IOException {
        int bytes = buffer.position();
        if (aheadBytes > 0) {
            buffer.limit(buffer.capacity());
            // Fill the last page, or the kernel would have to read it from the disk first.
            zeros((int) (-end() & (PAGE - 1)));
        }
        log.write(buffer.flip(), bufferAt);
        switchBuffer(memory.whole(), bytes);
    }

    private void switchBuffer(ByteBuffer next, int writtenBytes) {
        buffer = next;
        last = Optional.empty();
        bufferAt += writtenBytes;
        written += writtenBytes;
        unwritten = Long.MAX_VALUE;
    }

    /** Waits for all direct writes, and throws if any was lost. */
    public void awaitQueued() throws IOException {
        uncached.settle();
    }

    /** Called before a sync. Zeroes space ahead, so that later small syncs find written space. */
    void prepare(long syncing) throws IOException {
        if (syncing <= SMALL_SYNC && prepared - end() < aheadBytes / 4) {
            long segmentEnd = segments.start(segment) + superblock.segmentBytes();
            zerosUpTo(Math.min(segmentEnd, end() + aheadBytes));
        }
    }

    /** Zeroes the rest of a segment at its first use, so that later uses find written space. */
    private void zeroSegmentEnd() throws IOException {
        if (segment >= 0 && prepared != Long.MAX_VALUE && remainingBytes() <= 4L * aheadBytes) {
            zerosUpTo(segments.start(segment) + superblock.segmentBytes());
        }
    }

    private void zerosUpTo(long to) throws IOException {
        long at = (Math.max(prepared, end()) + PAGE - 1) / PAGE * PAGE;
        if (at < to) {
            log.write(ByteBuffer.allocate((int) (to - at)), at);
        }
        prepared = to;
    }

    /** Returns the current segment, or a negative number before the first. */
    public int segment() {
        return segment;
    }

    /**
     * Returns whether a record appended since the device was opened is durable. From then on,
     * recovery no longer needs the segment headers that an earlier crash left behind.
     */
    public boolean hasDurableRecord() {
        return durable >= firstNumber;
    }

    /** Switches to the lowest free segment. Appends a filler, because no segment may be empty. */
    public void moveToLowestFree() throws IOException {
        nextSegment();
        long _ = append(FILLER, new byte[0]);
    }

    /**
     * Closes the current segment and starts a free one. The header is written with its first
     * records.
     */
    private void nextSegment() throws IOException {
        flush();
        zeroSegmentEnd();
        int next =
                segments.lowestFree()
                        .orElseThrow(() -> new IllegalStateException("no free segment"));
        SegmentHeader header =
                new SegmentHeader(
                        superblock.device(),
                        next,
                        segments.nextGeneration(),
                        previous,
                        previousEnd,
                        salts.getAsLong(),
                        number,
                        durable);
        segments.use(next, header.generation(), header.salt());
        if (tagBytes() > 0) {
            segments.tagFrom(header.generation());
        }
        segment = next;
        previous = header.generation();
        bufferAt = segments.start(next);
        prepared = aheadBytes > 0 && bufferAt >= log.size() ? bufferAt : Long.MAX_VALUE;
        header.encode(buffer);
        zeros(superblock.unit() - buffer.position());
    }

    private void zeros(int count) {
        for (int left = count; left > 0; left -= PAGE) {
            buffer.put(ZEROS, 0, Math.min(left, PAGE));
        }
    }
}
