package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRuns;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.SnapshotPointsBody;
import io.ashlar.dataplane.store.log.format.StaleBody;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.TailIndex;
import java.nio.ByteBuffer;

/**
 * Applies a log record to a mirror's in-memory state. The same code runs when the record is
 * appended and when recovery reads it, so both produce the same state.
 */
public final class Replay {

    private Replay() {}

    /**
     * Applies a record of this mirror that starts at log offset {@code at}.
     *
     * @param tagBytes the bytes that follow each block in its payload
     */
    public static void apply(MirrorState mirror, LogRecord record, long at, int tagBytes) {
        long payloadAt = at + RecordFrame.payloadOffset(record.body().length);
        if (record.type() == RecordType.COPY || record.type() == RecordType.COPY_ZEROS) {
            mirror.versions.publish(false);
        }
        switch (record.type()) {
            case WRITE -> write(mirror, record, at, payloadAt, tagBytes);
            case ZERO -> zero(mirror, record, at);
            case COPY -> copy(mirror, record, payloadAt, tagBytes);
            case COPY_ZEROS -> copyZeros(mirror, record);
            case RELOCATE -> relocate(mirror, record, payloadAt, tagBytes);
            case RESYNC -> resync(mirror, record);
            case REPAIR -> repair(mirror, record, payloadAt);
            case TAIL -> moveTail(mirror, record, at, payloadAt, tagBytes);
            case MAP_PAGE -> stored(mirror, record, payloadAt);
            case MAP_CHANGES -> storedChanges(mirror, record, payloadAt);
            case MAP_INDEX -> storedIndex(mirror, record, payloadAt);
            case COALESCE -> mirror.versions.coalesce(record.layer(), record.changedPages());
            case CUT -> cut(mirror, record, at);
            case KEEP ->
                    mirror.versions.retainOnly(
                            SnapshotPointsBody.decode(record.fields(), record.blocks()), 0);
        }
        mirror.versions.publish(mirror.stale.isEmpty());
    }

    private static void write(
            MirrorState mirror, LogRecord record, long at, long payloadAt, int tagBytes) {
        ByteBuffer checksums = record.fields();
        for (int i = 0; i < record.blocks(); i++) {
            mirror.versions.keep(record.first() + i);
            mirror.map.put(
                    record.first() + i,
                    BlockEntry.DATA,
                    record.position().seq(),
                    payloadAt + (long) i * (Blocks.SIZE + tagBytes),
                    checksums.getInt());
        }
        storedPlain(mirror, record.first(), record.blocks());
        changed(mirror, record, at);
    }

    private static void zero(MirrorState mirror, LogRecord record, long at) {
        Zeroing.apply(mirror, record);
        changed(mirror, record, at);
    }

    private static void cut(MirrorState mirror, LogRecord record, long at) {
        mirror.versions.add(
                new Cut(new SnapshotId(record.first()), record.position()), record.layer());
        sequenced(mirror, record, at);
    }

    /**
     * Records a write or zeroing. Its blocks are no longer stale, unless the mirror has snapshots:
     * only a resync copy delivers the old versions that those need.
     */
    private static void changed(MirrorState mirror, LogRecord record, long at) {
        if (mirror.versions.cuts().isEmpty()) {
            mirror.stale.remove(new BlockRange(record.first(), record.blocks()));
        }
        sequenced(mirror, record, at);
    }

    private static void sequenced(MirrorState mirror, LogRecord record, long at) {
        mirror.last = record.position();
        mirror.tail.add(record.position().seq(), entry(record, at));
        mirror.floor = Math.max(mirror.floor, record.floor());
        mirror.tail.prune(mirror.floor);
    }

    private static long entry(LogRecord record, long at) {
        return TailIndex.entry(at, record.body().length / Integer.BYTES);
    }

    /**
     * A block's last entry is its current version. Earlier entries are old versions for snapshots.
     */
    private static void copy(MirrorState mirror, LogRecord record, long payloadAt, int tagBytes) {
        if (record.blocks() == 0) {
            return;
        }
        int pages = mirror.map.used();
        ByteBuffer body = record.fields();
        long base = record.first() * Blocks.PER_PAGE;
        long next = payloadAt;
        BlockEntry entry = BlockEntry.read(body);
        int before = -1;
        for (int left = record.blocks(); left > 0; left--) {
            long block = base + entry.index();
            if (entry.index() != before) {
                mirror.versions.forget(block);
            }
            BlockEntry version = entry;
            long at = version.kind() == BlockEntry.DATA ? next : 0;
            entry = left > 1 ? BlockEntry.read(body) : entry;
            if (left > 1 && entry.index() == version.index()) {
                mirror.versions.copy(block, version, at, entry.seq());
            } else {
                mirror.map.put(block, version.kind(), version.seq(), at, version.checksum());
                mirror.stale.remove(new BlockRange(block, 1));
            }
            next += at == 0 ? 0 : Blocks.SIZE + tagBytes;
            before = version.index();
        }
        storedPlain(mirror, base, Blocks.PER_PAGE);
        mirror.versions.copied(mirror.map.used() - pages);
    }

    private static void copyZeros(MirrorState mirror, LogRecord record) {
        LogRecord.Pages pages = record.changedPages();
        byte kind = record.trim() ? BlockEntry.HOLE : BlockEntry.ZERO;
        mirror.versions.copy(
                new MapRuns.Run(pages.first(), pages.end(), kind, record.position().seq()));
        mirror.stale.remove(
                new BlockRange(
                        record.first() * Blocks.PER_PAGE, record.blocks() * Blocks.PER_PAGE));
    }

    private static void relocate(
            MirrorState mirror, LogRecord record, long payloadAt, int tagBytes) {
        ByteBuffer body = record.fields();
        long next = payloadAt;
        for (int i = 0; i < record.blocks(); i++) {
            BlockEntry entry = BlockEntry.read(body);
            boolean data = entry.kind() == BlockEntry.DATA;
            mirror.move(
                    record.first() * Blocks.PER_PAGE + entry.index(),
                    entry,
                    data ? next : 0,
                    record.movesCurrent());
            next += data ? entry.storedBytes() + tagBytes : 0;
        }
    }

    /**
     * Reuses a map page that an interrupted checkpoint had stored, if it matches the page in
     * memory. The next checkpoint then need not store that page again, so the space left in the log
     * still suffices for the remaining pages.
     */
    private static void stored(MirrorState mirror, LogRecord record, long payloadAt) {
        BlockMap map = mirror.versions.map(record.layer());
        MapPage page = map == null ? null : map.loaded((int) record.first());
        if (map == null || page == null || !page.dirty()) {
            return;
        }
        if (isPayload(record, page.toBytes())) {
            map.storedWhole(page, payloadAt, record.fields().getInt());
        }
    }

    /** Adopts a page delta that an interrupted checkpoint stored. */
    private static void storedChanges(MirrorState mirror, LogRecord record, long payloadAt) {
        BlockMap map = mirror.versions.map(record.layer());
        MapPage page = map == null ? null : map.loaded((int) record.first());
        if (map == null || page == null || !page.dirty() || !map.changesSuffice(page)) {
            return;
        }
        if (isPayload(record, page.changes()) && page.changed() == record.blocks()) {
            map.storedChanges(page, payloadAt, record.fields().getInt());
        }
    }

    /** Adopts an index part that an interrupted checkpoint stored. */
    private static void storedIndex(MirrorState mirror, LogRecord record, long payloadAt) {
        BlockMap map = mirror.versions.map(record.layer());
        if (map == null) {
            return;
        }
        MapIndex index = map.index();
        int part = (int) record.first();
        byte[] bytes = index.isDirty(part) ? index.toBytes(part) : LogRecord.NO_BODY;
        if (bytes.length > 0 && isPayload(record, bytes)) {
            index.stored(part, payloadAt, bytes);
        }
    }

    /** Returns whether these bytes match the checksum in a map record's body. */
    private static boolean isPayload(LogRecord record, byte[] bytes) {
        return record.fields().getInt() == Checksum.of(bytes, 0, bytes.length);
    }

    private static void resync(MirrorState mirror, LogRecord record) {
        mirror.last = record.position();
        ByteBuffer body = record.fields();
        int cuts = Math.max(0, record.blocks() - 1);
        int staleBytes = body.limit() - cuts * SnapshotPointsBody.CUT_BYTES;
        mirror.stale = StaleBody.decode(body.slice(0, staleBytes).order(body.order()));
        if (record.blocks() > 0) {
            mirror.versions.retainOnly(
                    SnapshotPointsBody.decode(body.position(staleBytes), cuts), record.layer());
        }
        // The mirror's earlier changes can no longer be used to roll another mirror forward.
        mirror.tail.restart(record.position().seq() + 1);
        mirror.floor = record.position().seq();
    }

    private static void repair(MirrorState mirror, LogRecord record, long payloadAt) {
        int checksum = record.fields().getInt();
        storedPlain(mirror, record.first(), 1);
        mirror.versions.keepUnsure(record.first());
        mirror.map.put(
                record.first(), BlockEntry.DATA, record.position().seq(), payloadAt, checksum);
    }

    private static void moveTail(
            MirrorState mirror, LogRecord record, long at, long payloadAt, int tagBytes) {
        long seq = record.position().seq();
        mirror.tail.move(seq, entry(record, at));
        ByteBuffer checksums = record.fields();
        for (int i = 0; checksums.hasRemaining(); i++) {
            long to = payloadAt + (long) i * (Blocks.SIZE + tagBytes);
            long block = record.first() + i;
            mirror.versions.move(
                    block,
                    new BlockEntry(
                            BlockMap.indexOf(block), BlockEntry.DATA, checksums.getInt(), seq),
                    to);
        }
        if (record.body().length > 0) {
            storedPlain(mirror, record.first(), record.blocks());
        }
    }

    private static void storedPlain(MirrorState mirror, long first, int blocks) {
        mirror.plain.add(
                (int) (first / Blocks.PER_PAGE),
                (int) Math.ceilDiv(first + blocks, Blocks.PER_PAGE));
    }
}
