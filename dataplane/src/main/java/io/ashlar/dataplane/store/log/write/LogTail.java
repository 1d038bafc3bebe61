package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.WriteBehind;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.QueuedMark;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.SegmentHeader;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The writing end of the log. Records gather in one buffer, which is written when it is full and at
 * {@link #flush}. A flush pads the last record to the disk's unit, so that no unit is written again
 * once it may have been synced: a torn write then harms nothing that was durable.
 *
 * <p>A batch that goes past the page cache ({@link CacheBypass}) is only queued for the disk.
 *
 * <p>With {@code aheadBytes} zeros go out beyond the log's end, where nothing is yet: with each
 * write, up to the end of the page, and into space that the file system has never written, before a
 * small sync, because each sync there costs it a commit of its own journal.
 */
public final class LogTail {

    private static final int PAGE = BatchMemory.PAGE;
    private static final byte[] ZEROS = new byte[PAGE];

    /** A sync of more than this is not made faster by preparing the space of the next. */
    private static final long SMALL_SYNC = 64 << 10;

    /** No mirror has birth 0: whoever reads the log passes it by. */
    private static final LogRecord FILLER =
            new LogRecord(
                    RecordType.ZERO, true, new Owner(1, 0), Position.START, 0, 1, 0, new byte[0]);

    private final Superblock superblock;
    private final DeviceFile log;
    private final DeviceFile mark;
    private final WriteBehind uncached;
    private final Segments segments;
    private final LongSupplier salts;
    private final BatchMemory memory;
    private final CacheBypass bypass = new CacheBypass();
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

    private record Staged(LogRecord record, int payloadBytes, int start, int bytes, long number) {}

    /** Goes on after the record {@code number - 1} of the segment with generation previous. */
    public LogTail(
            Device device,
            LongSupplier salts,
            int batchBytes,
            int aheadBytes,
            boolean directWrites,
            LogPosition from) {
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

    /** Goes on at this place, behind the last record, and not in a fresh segment. */
    public void resumeAt(long at) {
        segment = segments.of(at - 1);
        bufferAt = at;
    }

    /** To be told of changes once they are appended. */
    public CacheBypass bypass() {
        return bypass;
    }

    /** Number of the next record. */
    public long number() {
        return number;
    }

    /** Where the next record will lie, if it fits; for a checkpoint's start. */
    public LogPosition position() {
        return new LogPosition(previous, previousEnd, number);
    }

    /** Bytes written since the last call. */
    public long takeWritten() {
        long bytes = written;
        written = 0;
        return bytes;
    }

    /** Bytes that were queued for direct I/O so far; from any thread. */
    public long directBytes() {
        return directBytes.get();
    }

    /** Notes that all records up to {@code through} are on stable storage. */
    void durable(long through) {
        durable = through;
    }

    long durable() {
        return durable;
    }

    /** The longest record that a segment holds. */
    public int maxRecordBytes() {
        return superblock.segmentBytes() - superblock.unit();
    }

    /** Bytes left in the segment that is being written. */
    public long remainingBytes() {
        return segment < 0 ? 0 : segments.start(segment) + superblock.segmentBytes() - end();
    }

    /** Whether {@code at} is in the buffer, not yet in the file. */
    public boolean buffered(long at) {
        return segment >= 0 && at >= bufferAt && at < end();
    }

    /**
     * Whether {@code at} may not be in the file yet; from any thread, for a place that it found in
     * a map. Places of the next segment, which is hardly ever in use, count as well.
     */
    public boolean maybeUnwritten(long at) {
        long from = unwritten;
        return at >= from && at - from < superblock.segmentBytes();
    }

    private long end() {
        return bufferAt + buffer.position();
    }

    /** Longest form of a record: padded to the unit. */
    public long paddedBytes(int bodyBytes, int payloadBytes) {
        long unit = superblock.unit();
        return (RecordFrame.unpadded(bodyBytes, payloadBytes) + unit - 1) / unit * unit;
    }

    /**
     * Stages a record, in a new segment if it must; returns where it begins. The caller has seen to
     * it that a segment is free.
     */
    long append(LogRecord record, byte[] payload) throws IOException {
        long padded = paddedBytes(record.body().length, payload.length);
        if (padded > remainingBytes()) {
            nextSegment();
        }
        int bytes = Math.toIntExact(RecordFrame.unpadded(record.body().length, payload.length));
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
        unwritten = bufferAt; // before a map says that something lies there
        if (padded > buffer.remaining()) {
            stream(record, payload, (int) padded);
        } else {
            last = Optional.of(stage(record, payload, bytes));
        }
        number++;
        previousEnd = number;
        return at;
    }

    private Staged stage(LogRecord record, byte[] payload, int bytes) {
        int start = buffer.position();
        header(record, payload.length, bytes, number);
        buffer.put(record.body());
        zeros(start + RecordFrame.payloadOffset(record.body().length) - buffer.position());
        buffer.put(payload);
        return new Staged(record, payload.length, start, bytes, number);
    }

    private void header(LogRecord record, int payloadBytes, int recordBytes, long number) {
        RecordFrame.encode(
                buffer, record, segments.salt(segment), number, durable, payloadBytes, recordBytes);
    }

    /** A record longer than the buffer, which is empty now, goes through it in pieces. */
    private void stream(LogRecord record, byte[] payload, int padded) throws IOException {
        long end = end() + padded;
        header(record, payload.length, padded, number);
        pass(record.body());
        int gap =
                RecordFrame.payloadOffset(record.body().length)
                        - RecordFrame.HEADER
                        - record.body().length;
        pass(new byte[gap]);
        pass(payload);
        pass(new byte[(int) (end - end())]);
        writeOut();
    }

    private void pass(byte[] bytes) throws IOException {
        int done = 0;
        while (done < bytes.length) {
            int n = Math.min(buffer.remaining(), bytes.length - done);
            buffer.put(bytes, done, n);
            done += n;
            if (!buffer.hasRemaining()) {
                writeOut();
            }
        }
    }

    /** Writes all that is staged. When it returns, a crash of the process loses none of it. */
    public void flush() throws IOException {
        flushBefore(0);
    }

    /** Leaves room in the segment for the next record, of so many bytes. */
    private void flushBefore(long nextBytes) throws IOException {
        if (buffer.position() == 0) {
            return;
        }
        // File systems let a direct write wait for all others if it shares a block.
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
            header(staged.record, staged.payloadBytes, staged.bytes + gap, staged.number);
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

    /** Through the page cache, which waits for all that was queued. */
    private void writeOut() throws IOException {
        int bytes = buffer.position();
        if (aheadBytes > 0) {
            buffer.limit(buffer.capacity());
            // Fill the last page: the kernel would have to read a page that is written in part.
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

    /** Returns when the disk has ended all that was queued, and throws if any of it is lost. */
    public void awaitQueued() throws IOException {
        uncached.settle();
    }

    /** Before a sync: sees to it that the next small one finds space that was written before. */
    void prepare(long syncing) throws IOException {
        if (syncing <= SMALL_SYNC && prepared - end() < aheadBytes / 4) {
            long segmentEnd = segments.start(segment) + superblock.segmentBytes();
            zerosUpTo(Math.min(segmentEnd, end() + aheadBytes));
        }
    }

    /** What is left of a segment that is used for the first time: a later use finds it written. */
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

    /** The segment that is being written; negative before the first. */
    public int segment() {
        return segment;
    }

    /**
     * Whether something is durable that was appended since the device was opened. From then on no
     * recovery needs the headers of segments that an earlier crash left behind.
     */
    public boolean hasDurableRecord() {
        return durable >= firstNumber;
    }

    /** Goes on in the lowest free segment, with a record: no segment is without one. */
    public void moveToLowestFree() throws IOException {
        nextSegment();
        long _ = append(FILLER, new byte[0]);
    }

    /** Ends the segment and begins a free one; its header goes out with its first records. */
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
