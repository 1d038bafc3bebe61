package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.format.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Where a page of a map lies in the log: as it was last stored whole, and what changed since.
 *
 * @param at where the bytes of the whole page begin; 0 if they are lost, or if it was never stored
 *     whole, and what changed since it said nothing is all of it
 * @param checksum CRC32C of them
 * @param changesAt where the bytes of the changes begin; 0 if there are none
 * @param changed how many blocks they are of
 * @param changesChecksum CRC32C of them
 * @param newest no change that it holds has a higher seq; {@link #ANY} if that is not known
 */
public record StoredPage(
        long at, int checksum, long changesAt, int changed, int changesChecksum, long newest) {

    static final long ANY = Long.MAX_VALUE;

    /** What it said nobody knows. */
    static final StoredPage LOST = new StoredPage(0, 0, 0, 0, 0, ANY);

    /** Not stored yet. */
    static final StoredPage NOTHING = new StoredPage(0, 0, 0, 0, 0, 0);

    /** A page that was stored whole. */
    static StoredPage whole(long at, int checksum, long newest) {
        return new StoredPage(at, checksum, 0, 0, 0, newest);
    }

    /** The same whole page with other changes. */
    StoredPage with(long newChangesAt, int blocks, int sum, long newNewest) {
        return new StoredPage(at, checksum, newChangesAt, blocks, sum, newNewest);
    }

    /** Has {@code page} say what it said when it was stored; false if any of that is damaged. */
    boolean read(ByteSource log, MapPage page) throws IOException {
        Optional<byte[]> whole = wholeBytes(log);
        Optional<byte[]> changes = changesBytes(log);
        if (whole.isEmpty() || changes.isEmpty()) {
            return false;
        }
        if (at != 0) {
            page.fill(whole.get());
        }
        if (changed > 0) {
            page.apply(changes.get());
        }
        return true;
    }

    /** Has the disk fetch it, and waits for nothing. */
    void prefetch(CachedBytes disk) {
        if (at != 0) {
            disk.fetch(Blocks.SIZE, at, bytes -> {});
        }
        if (changed > 0) {
            disk.fetch(MapPage.changesBytes(changed), changesAt, bytes -> {});
        }
    }

    /** Whether all of it can be read and matches. */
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

    /** Bytes of the log, if they match. */
    static Optional<byte[]> bytes(ByteSource log, long at, int length, int checksum)
            throws IOException {
        byte[] bytes = new byte[length];
        return log.read(ByteBuffer.wrap(bytes), at) == length
                        && Checksum.of(bytes, 0, length) == checksum
                ? Optional.of(bytes)
                : Optional.empty();
    }
}
