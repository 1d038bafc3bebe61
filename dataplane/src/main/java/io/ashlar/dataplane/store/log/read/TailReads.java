package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a mirror's recent changes from the log, as the individual changes that the mirror received.
 * When a new coordinator takes over the extent, it replays them on mirrors that are behind. Runs on
 * the device thread.
 */
public final class TailReads {

    private final Device device;

    public TailReads(Device device) {
        this.device = device;
    }

    /** Reads the requested changes. The caller must have flushed the log tail. */
    public StoreAnswer read(MirrorState mirror, StoreRequest.ReadTail request) throws IOException {
        if (request.from() < mirror.tail.first()) {
            return new StoreAnswer.Failed(
                    ErrorCode.INVALID,
                    "mirror "
                            + mirror.row.id()
                            + " keeps changes from seq "
                            + mirror.tail.first()
                            + ", not from "
                            + request.from());
        }
        List<JournalRecord.Write> records = new ArrayList<>();
        long bytes = 0;
        long to = Math.min(request.to(), mirror.tail.end() - 1);
        for (long seq = request.from(); seq <= to; seq++) {
            Optional<JournalRecord.Write> record = record(mirror.tail.at(seq));
            if (record.isEmpty()) {
                return new StoreAnswer.Failed(
                        ErrorCode.CORRUPT,
                        "change " + seq + " of mirror " + mirror.row.id() + " is damaged");
            }
            bytes += payloadBytes(record.get());
            if (!records.isEmpty() && bytes > request.maxBytes()) {
                break;
            }
            records.add(record.get());
        }
        return new StoreAnswer.Tail(records);
    }

    private static long payloadBytes(JournalRecord.Write record) {
        return record.change() instanceof Change.Data(_, Payload payload)
                ? payload.bytes().length
                : 0;
    }

    private Optional<JournalRecord.Write> record(long at) throws IOException {
        int segment = device.segments.of(at);
        SegmentReader reader =
                new SegmentReader(
                        device.readable,
                        device.segments.start(segment) + device.segments.segmentBytes(),
                        device.segments.salt(segment));
        Optional<RecordFrame> found = reader.record(at);
        return found.isEmpty()
                ? Optional.empty()
                : reader.changedBlocks(found.get(), at)
                        .map(bytes -> write(found.get().record(), bytes));
    }

    private static JournalRecord.Write write(LogRecord record, byte[] bytes) {
        if (record.blocks() == 0) {
            Change snapshot = new Change.Snapshot(new SnapshotId(record.first()));
            return new JournalRecord.Write(record.position(), snapshot, record.floor());
        }
        BlockRange range = new BlockRange(record.first(), record.blocks());
        Change change =
                bytes.length == 0
                        ? new Change.Zero(range, record.trim())
                        : new Change.Data(range, new Payload(bytes, record.payloadChecksums()));
        return new JournalRecord.Write(record.position(), change, record.floor());
    }
}
