package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.SegmentHeader;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Walks the log in the order in which it was written, from a position to where it ends: at the
 * first record that is not whole. What lies beyond was never synced, or is damage; the numbers
 * through which the log claims to be synced tell which.
 */
final class LogScan {

    /** Told of each record in order. */
    interface Visitor {
        void visit(RecordFrame frame, long at) throws IOException;
    }

    private final Superblock superblock;
    private final DeviceFile log;
    private final Segments segments;
    private final Map<Long, SegmentHeader> byGeneration = new HashMap<>();
    private final Map<Long, SegmentHeader> successors = new HashMap<>();
    private long synced;
    private long endsAt;

    /**
     * Reads the segment headers, but for those of segments that the last checkpoint needs and that
     * were closed before it: nothing there changed since, and a large disk takes milliseconds for
     * each.
     *
     * @param segments as the checkpoint has them
     * @param from its position
     * @param synced what is known to be durable from elsewhere
     */
    LogScan(Superblock superblock, DeviceFile log, Segments segments, LogPosition from, long synced)
            throws IOException {
        this.superblock = superblock;
        this.log = log;
        this.segments = segments;
        this.synced = synced;
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        for (int i = 0; i < segments.count(); i++) {
            bytes.clear();
            boolean settled =
                    segments.generation(i) != 0 && segments.generation(i) < from.generation();
            if (!settled && log.read(bytes, segments.start(i)) == SegmentHeader.BYTES) {
                SegmentHeader.decode(bytes.flip(), superblock.device(), i).ifPresent(this::found);
            }
        }
    }

    private void found(SegmentHeader header) {
        segments.sawGeneration(header.generation());
        byGeneration.put(header.generation(), header);
        // After a log was cut the newest continuation counts: it was made after the cut.
        successors.merge(
                header.previous(), header, (a, b) -> a.generation() > b.generation() ? a : b);
        synced = Math.max(synced, header.synced());
    }

    Optional<SegmentHeader> generation(long generation) {
        return Optional.ofNullable(byGeneration.get(generation));
    }

    /** Number through which the log was synced, as far as anything on the device says. */
    long synced() {
        return synced;
    }

    /** Visits every whole record from {@code from} on; returns where the log ends. */
    LogPosition walk(LogPosition from, Visitor visitor) throws IOException {
        LogPosition reached = from;
        // A header that was found damaged before stays so: the log was cut here then and goes on in
        // the next segment. That of generation 0 there never was.
        Optional<SegmentHeader> next =
                generation(from.generation())
                        .or(() -> Optional.ofNullable(successors.get(from.generation())));
        while (next.isPresent()) {
            SegmentHeader header = next.get();
            if (header.previousEnd() > reached.number()) {
                break; // the segment before it was cut short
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

    /** Visits the records of a segment from number {@code from}; returns the next number. */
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
            // What was synced keeps its place even if it rots: reading it will tell.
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
     * Where the log could go on in its last segment, after it was walked; 0 if its last record does
     * not end on a unit, or something of this use of the segment lies behind it.
     */
    long resumeOffset() throws IOException {
        if (endsAt == 0 || endsAt % superblock.unit() != 0) {
            return 0;
        }
        int segment = segments.of(endsAt - 1); // it may be full
        long end = segments.start(segment) + segments.segmentBytes();
        ByteBuffer bytes = ByteBuffer.allocate(1 << 20).order(ByteOrder.LITTLE_ENDIAN);
        for (long at = endsAt; at < end; at += bytes.capacity()) {
            try {
                log.read(bytes.clear().limit((int) Math.min(bytes.capacity(), end - at)), at);
            } catch (IOException e) {
                return 0; // no place to write to
            }
            bytes.flip();
            while (bytes.remaining() >= Long.BYTES) {
                if (bytes.getLong() == segments.salt(segment)) {
                    return 0; // a record begins here, or began to be written
                }
            }
        }
        return endsAt;
    }
}
