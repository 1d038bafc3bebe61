package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.log.format.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The location of a block map page in the log. A stored page consists of its last full copy, and a
 * delta with the entries that have changed since that copy. A page of the {@link SnapshotJournal}
 * may instead be a reference, which selects entries of the full copy of another page.
 *
 * @param at the offset of the full copy; 0 if the page is lost, or consists of a delta alone
 * @param checksum the CRC32C of the full copy
 * @param changesAt the offset of the delta, or 0 if there is none
 * @param changed the number of blocks in the delta
 * @param changesChecksum the CRC32C of the delta
 * @param newest an upper bound for the sequence numbers in the page, or {@link #ANY} if unknown
 * @param selected the selected blocks; none unless this is a reference
 */
public record StoredPage(
        long at,
        int checksum,
        long changesAt,
        int changed,
        int changesChecksum,
        long newest,
        Selection selected) {

    static final long ANY = Long.MAX_VALUE;

    /** A page whose content is lost. */
    static final StoredPage LOST = new StoredPage(0, 0, 0, 0, 0, ANY, Selection.NONE);

    /** A page that has not been stored yet. */
    static final StoredPage NOTHING = new StoredPage(0, 0, 0, 0, 0, 0, Selection.NONE);

    /** Returns the location of a full copy without a delta. */
    static StoredPage whole(long at, int checksum, long newest) {
        return new StoredPage(at, checksum, 0, 0, 0, newest, Selection.NONE);
    }

    /** Returns the same full copy with another delta. */
    StoredPage with(long newChangesAt, int blocks, int sum, long newNewest) {
        return new StoredPage(at, checksum, newChangesAt, blocks, sum, newNewest, Selection.NONE);
    }

    /** Returns a reference that also selects a block with at most this seq. */
    StoredPage selecting(int index, long seq) {
        return new StoredPage(at, checksum, 0, 0, 0, Math.max(newest, seq), selected.with(index));
    }

    boolean isReference() {
        return selected.count() > 0;
    }

    StoredPage withoutChanges() {
        return whole(at, checksum, newest);
    }

    /** Loads the stored content into {@code page}. Returns false if any of it is damaged. */
    boolean read(ByteSource log, MapPage page) throws IOException {
        Optional<byte[]> whole = wholeBytes(log);
        Optional<byte[]> changes = changesBytes(log);
        if (whole.isEmpty() || changes.isEmpty()) {
            return false;
        }
        fill(page, whole.get(), changes.get());
        return true;
    }

    /** Applies the delta to {@code page}, if there is one and it is intact. */
    void readChanges(ByteSource log, MapPage page) throws IOException {
        if (changed > 0) {
            changesBytes(log).ifPresent(page::apply);
        }
    }

    /** Like {@link #read}, for a full copy and a delta that were read already. */
    boolean decode(byte[] whole, byte[] changes, MapPage page) {
        if (!matches(whole, checksum) || (changed > 0 && !matches(changes, changesChecksum))) {
            return false;
        }
        fill(page, whole, changes);
        return true;
    }

    private static boolean matches(byte[] bytes, int checksum) {
        return bytes.length > 0 && Checksum.of(bytes, 0, bytes.length) == checksum;
    }

    private void fill(MapPage page, byte[] whole, byte[] changes) {
        if (isReference()) {
            page.select(whole, selected);
        } else if (at != 0) {
            page.fill(whole);
        }
        if (changed > 0) {
            page.apply(changes);
        }
    }

    /** Returns the log ranges of the full copy and the delta. */
    List<LogRange> ranges() {
        List<LogRange> ranges = new ArrayList<>(2);
        if (at != 0) {
            ranges.add(new LogRange(at, Blocks.SIZE));
        }
        if (changed > 0) {
            ranges.add(new LogRange(changesAt, MapPage.changesBytes(changed)));
        }
        return ranges;
    }

    /** Returns whether the full copy and the delta are readable and match their checksums. */
    public boolean isIntact(ByteSource log) throws IOException {
        return wholeBytes(log).isPresent() && changesBytes(log).isPresent();
    }

    private Optional<byte[]> wholeBytes(ByteSource log) throws IOException {
        if (at == 0) {
            return changed == 0 ? Optional.empty() : Optional.of(LogRecord.NO_BODY);
        }
        return bytes(log, at, Blocks.SIZE, checksum);
    }

    private Optional<byte[]> changesBytes(ByteSource log) throws IOException {
        return changed == 0
                ? Optional.of(LogRecord.NO_BODY)
                : bytes(log, changesAt, MapPage.changesBytes(changed), changesChecksum);
    }

    /** Reads bytes from the log. Returns empty if they are incomplete or fail the checksum. */
    static Optional<byte[]> bytes(ByteSource log, long at, int length, int checksum)
            throws IOException {
        byte[] bytes = new byte[length];
        return log.read(ByteBuffer.wrap(bytes), at) == length
                        && Checksum.of(bytes, 0, length) == checksum
                ? Optional.of(bytes)
                : Optional.empty();
    }
}
