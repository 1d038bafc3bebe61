package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The device table, which records how the device was shut down, and for each mirror which extent it
 * belongs to and its persistent protocol state. The table is replaced atomically. It is stored
 * outside the log, so that damage to the log cannot make a mirror forget an epoch that it has
 * accepted, and so that a full device can still update the table.
 *
 * @param cacheIdentity a value that changes when the page cache is lost, as in a reboot; recorded
 *     when the device was last opened
 * @param clean whether the device was closed cleanly
 * @param syncFailed whether a write or sync has failed. Recovery clears this flag when it marks the
 *     mirrors as suspect, which means that they may have lost unflushed data
 * @param end the number of the log's last record plus 1; valid only after a clean shutdown
 * @param rows one row per mirror
 */
public record DeviceTable(
        PageCacheIdentity cacheIdentity,
        boolean clean,
        boolean syncFailed,
        long end,
        List<MirrorRow> rows) {

    public static final String NAME = "table";
    public static final int MAGIC = 0x54485341; // "ASHT"

    /**
     * The format version of a device without snapshots. The table has the same layout as in version
     * 1, but the log may hold newer record types. This version is written before the first such
     * record, so that older software refuses the device instead of truncating the log at that
     * record.
     */
    public static final int VERSION = 2;

    /**
     * The format version that is written before the first snapshot record. The table's layout is
     * unchanged. A device that never had a snapshot keeps the lower version, and so remains usable
     * by releases without snapshots.
     */
    public static final int SNAPSHOTS = 3;

    /**
     * The format version that is written before the first compressed block. The table's layout is
     * unchanged.
     */
    public static final int COMPRESSION = 4;

    /**
     * The format version that is written before the first record that can add {@link MapRuns}. The
     * table's layout is unchanged.
     */
    public static final int ZERO_RUNS = 5;

    /**
     * The format version that is written before the first {@link BlockTag}. The table's layout is
     * unchanged.
     */
    public static final int TAGS = 6;

    /**
     * The format version that is written before the first map page that refers to another. The
     * table's layout is unchanged.
     */
    public static final int REFERENCES = 7;

    public static final DeviceTable EMPTY =
            new DeviceTable(PageCacheIdentity.UNKNOWN, true, false, 1, List.of());

    public DeviceTable {
        rows = List.copyOf(rows);
    }

    /** Returns whether writes that were unsynced when the device was last used may be lost. */
    public boolean mayLackWrites(PageCacheIdentity now) {
        return !clean && now.mayHaveLostWritesOf(cacheIdentity);
    }

    public byte[] encode() {
        ByteWriter to = new ByteWriter(rows.stream().mapToInt(MirrorRow::estimatedBytes).sum());
        to.text(cacheIdentity.bootId())
                .u8(clean ? 1 : 0)
                .u8(syncFailed ? 1 : 0)
                .u64(end)
                .u32(rows.size());
        rows.forEach(row -> row.encode(to));
        // Optional trailing sections follow. Older software stops reading before those it does not
        // know.
        List<MirrorRow> encrypted =
                rows.stream().filter(row -> row.label().key().isPresent()).toList();
        List<MirrorRow> withLineage =
                rows.stream().filter(row -> row.label().lineage().isPresent()).toList();
        boolean lists = !encrypted.isEmpty() || !withLineage.isEmpty();
        if (!cacheIdentity.mount().isEmpty() || lists) {
            to.text(cacheIdentity.mount());
        }
        if (lists) {
            to.u32(encrypted.size());
            encrypted.forEach(row -> {
                WrappedKey key = row.label().key().orElseThrow();
                to.u64(row.id().value())
                        .uuid(key.id())
                        .text(key.master().toString())
                        .text(key.sealed());
            });
        }
        if (!withLineage.isEmpty()) {
            to.u32(withLineage.size());
            for (MirrorRow row : withLineage) {
                Lineage lineage = row.label().lineage().orElseThrow();
                to.u64(row.id().value()).u64(lineage.originVolume()).u64(lineage.originSnapshot());
                to.u32(lineage.generation()).u64(lineage.lastSnapshot());
            }
        }
        List<MirrorRow> withCut =
                withLineage.stream()
                        .filter(row -> row.label().lineage().orElseThrow().knowsOriginCut())
                        .toList();
        if (!withCut.isEmpty()) {
            to.u32(withCut.size());
            for (MirrorRow row : withCut) {
                Lineage lineage = row.label().lineage().orElseThrow();
                to.u64(row.id().value()).u32(lineage.originExtents());
                to.u64(lineage.originCut().epoch()).u64(lineage.originCut().seq());
            }
        }
        return to.toBytes();
    }

    public static DeviceTable decode(ByteBuffer from) {
        String bootId = ByteWriter.text(from);
        boolean clean = from.get() != 0;
        boolean syncFailed = from.get() != 0;
        long end = from.getLong();
        int count = from.getInt();
        List<MirrorRow> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rows.add(MirrorRow.decode(from));
        }
        String mount = from.hasRemaining() ? ByteWriter.text(from) : "";
        Map<MirrorId, WrappedKey> keys = new HashMap<>();
        for (int left = from.hasRemaining() ? from.getInt() : 0; left > 0; left--) {
            keys.put(
                    new MirrorId(from.getLong()),
                    new WrappedKey(
                            ByteWriter.uuid(from),
                            MasterId.parse(ByteWriter.text(from)),
                            ByteWriter.text(from)));
        }
        Map<MirrorId, Lineage> lineages = new HashMap<>();
        for (int left = from.hasRemaining() ? from.getInt() : 0; left > 0; left--) {
            lineages.put(
                    new MirrorId(from.getLong()),
                    new Lineage(from.getLong(), from.getLong(), from.getInt(), from.getLong()));
        }
        for (int left = from.hasRemaining() ? from.getInt() : 0; left > 0; left--) {
            MirrorId mirror = new MirrorId(from.getLong());
            int extents = from.getInt();
            Position cut = new Position(from.getLong(), from.getLong());
            lineages.computeIfPresent(mirror, (_, lineage) -> lineage.withOriginCut(extents, cut));
        }
        rows.replaceAll(row ->
                row.with(
                        row.label()
                                .with(Optional.ofNullable(keys.get(row.id())))
                                .withLineage(Optional.ofNullable(lineages.get(row.id())))));
        return new DeviceTable(new PageCacheIdentity(bootId, mount), clean, syncFailed, end, rows);
    }
}
