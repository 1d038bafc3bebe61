package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.SegmentHeader;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.state.LogRange;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Scans the log in write order during recovery, from a given starting point to the first invalid
 * record. The log ends there either because the later records were never synced, or because it is
 * damaged. To let recovery tell these cases apart, the scan also finds the highest record number
 * that is known to have been synced.
 */
final class LogScan {

    /** Receives each record in order. */
    interface Visitor {
        void visit(RecordFrame frame, long at) throws IOException;
    }

    /** The number of segment headers that are read from the disk concurrently. */
    private static final int HEADERS_IN_FLIGHT = 128;

    private final Superblock superblock;
    private final DeviceFile log;
    private final Segments segments;
    private final Map<Long, SegmentHeader> byGeneration = new HashMap<>();
    private final Map<Long, SegmentHeader> successors = new HashMap<>();
    private long synced;
    private long endsAt;

    /**
     * Reads the segment headers. It skips the segments that the checkpoint lists as used and that
     * were already full before the checkpoint. Their headers cannot have changed, and each read
     * takes milliseconds on a large disk.
     *
     * @param cache the log's page cache, if headers can be prefetched into it
     * @param segments the segment usage table as of the checkpoint
     * @param from the checkpoint's position in the log
     * @param synced the highest record number that the device's other files show to be durable
     */
    LogScan(
            Superblock superblock,
            DeviceFile log,
            @Nullable CachedBytes cache,
            Segments segments,
            LogPosition from,
            long synced)
            throws IOException {
        this.superblock = superblock;
        this.log = log;
        this.segments = segments;
        this.synced = synced;
        long size = log.size();
        int[] unsettled =
                IntStream.range(0, segments.count())
                        .filter(i -> segments.start(i) < size && !isSettled(i, from))
                        .toArray();
        int prefetched = 0;
        for (int n = 0; n < unsettled.length; n++) {
            int end = Math.min(n + HEADERS_IN_FLIGHT, unsettled.length);
            for (; cache != null && prefetched < end; prefetched++) {
                new LogRange(segments.start(unsettled[prefetched]), SegmentHeader.BYTES)
                        .prefetch(cache);
            }
            readHeader(unsettled[n]);
        }
    }

    private boolean isSettled(int segment, LogPosition from) {
        long generation = segments.generation(segment);
        return generation != 0 && generation < from.generation();
    }

    private void readHeader(int segment) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        if (log.read(bytes, segments.start(segment)) == SegmentHeader.BYTES) {
            SegmentHeader.decode(bytes.flip(), superblock.device(), segment).ifPresent(this::found);
        }
    }

    private void found(SegmentHeader header) {
        segments.sawGeneration(header.generation());
        byGeneration.put(header.generation(), header);
        // If an earlier recovery discarded part of the log, a segment has several successors. The
        // newest one is valid.
        successors.merge(
                header.previous(), header, (a, b) -> a.generation() > b.generation() ? a : b);
        synced = Math.max(synced, header.synced());
    }

    Optional<SegmentHeader> generation(long generation) {
        return Optional.ofNullable(byGeneration.get(generation));
    }

    /** Returns the highest record number that anything on the device records as synced. */
    long synced() {
        return synced;
    }

    /** Visits every valid record from {@code from} on, and returns the end of the log. */
    LogPosition walk(LogPosition from, Visitor visitor) throws IOException {
        LogPosition reached = from;
        // Start with the successor if the segment has no valid header. Either an earlier recovery
        // found it damaged and continued in the next segment, or the generation is 0.
        Optional<SegmentHeader> next =
                generation(from.generation())
                        .or(() -> Optional.ofNullable(successors.get(from.generation())));
        while (next.isPresent()) {
            SegmentHeader header = next.get();
            if (header.previousEnd() > reached.number()) {
                break; // records are missing from the previous segment
            }
            segments.use(header.index(), header.generation(), header.salt());
            Optional<SegmentHeader> successor =
                    Optional.ofNullable(successors.get(header.generation()));
            long limit = successor.map(SegmentHeader::previousEnd).orElse(Long.MAX_VALUE);
            long number = walkSegment(header, reached.number(), limit, visitor);
            reached = LogPosition.after(header.generation(), number);
            endsAt = successor.isEmpty() ? endsAt : 0;
            next = successor;
        }
        return reached;
    }

    /** Visits a segment's records from number {@code from} on, and returns the next number. */
    private long walkSegment(SegmentHeader header, long from, long limit, Visitor visitor)
            throws IOException {
        long start = segments.start(header.index());
        SegmentReader reader =
                new SegmentReader(log, start + segments.segmentBytes(), header.salt());
        long at = start + superblock.unit();
        long number = header.firstNumber();
        while (number < limit) {
            Optional<RecordFrame> found = reader.record(at);
            if (found.isEmpty() || found.get().number() != number) {
                break;
            }
            RecordFrame frame = found.get();
            synced = Math.max(synced, frame.synced());
            // A synced record stays in the log even if its payload is damaged. Reads detect that.
            if (number > synced && !reader.payloadIsIntact(frame, at)) {
                break;
            }
            if (number >= from) {
                visitor.visit(frame, at);
            }
            at += frame.recordBytes();
            number++;
        }
        endsAt = number < from ? 0 : at;
        return Math.max(number, from);
    }

    /**
     * Returns the offset at which the log can continue in its last segment. Call this after {@link
     * #walk}. Returns 0 if the last record is not sector-aligned, or if remains of later records
     * follow it.
     */
    long resumeOffset() throws IOException {
        if (endsAt == 0 || endsAt % superblock.unit() != 0) {
            return 0;
        }
        int segment = segments.of(endsAt - 1); // endsAt may be the segment's end
        long end = segments.start(segment) + segments.segmentBytes();
        ByteBuffer bytes = ByteBuffer.allocate(1 << 20).order(ByteOrder.LITTLE_ENDIAN);
        for (long at = endsAt; at < end; at += bytes.capacity()) {
            try {
                log.read(bytes.clear().limit((int) Math.min(bytes.capacity(), end - at)), at);
            } catch (IOException e) {
                return 0; // do not write to an unreadable area
            }
            bytes.flip();
            while (bytes.remaining() >= Long.BYTES) {
                if (bytes.getLong() == segments.salt(segment)) {
                    return 0; // a record, or a torn one
                }
            }
        }
        return endsAt;
    }
}
