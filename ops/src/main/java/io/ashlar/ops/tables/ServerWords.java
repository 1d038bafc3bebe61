package io.ashlar.ops.tables;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import java.util.List;
import java.util.UUID;

/**
 * A server description: the contents of a server's directory and devices. {@code ashlar device
 * describe} writes it as JSON, so that descriptions from several machines can be combined.
 *
 * @param format the format version
 * @param atMillis when it was written, in ms since 1970
 * @param server the server's name
 * @param identity the server's UUID, which distinguishes it from any other server that has had the
 *     same name
 * @param cluster the server's cluster
 */
public record ServerWords(
        int format,
        long atMillis,
        String server,
        UUID identity,
        UUID cluster,
        List<DeviceWords> devices) {

    /** The format that this version writes and reads. */
    static final int FORMAT = 1;

    /** Copies the list. */
    public ServerWords {
        devices = List.copyOf(devices);
    }

    /**
     * The description of a device that is not in use.
     *
     * @param cluster the device's cluster
     * @param path the device's directory
     * @param capacity the device's capacity in bytes
     */
    public record DeviceWords(
            UUID id, UUID cluster, String path, long capacity, List<MirrorWords> mirrors) {

        /** Copies the list. */
        public DeviceWords {
            mirrors = List.copyOf(mirrors);
        }
    }

    /**
     * The description of a mirror.
     *
     * @param volumeBytes the size of the volume
     * @param index the extent's index in the volume
     * @param extentBytes the size of the extent
     * @param last the position (epoch and sequence number) of the mirror's newest change
     * @param accepted the highest epoch that the mirror has accepted
     * @param suspect whether the mirror may have lost unflushed data
     * @param stale the number of blocks that an unfinished resync has yet to copy
     * @param setVersion the version of {@code inSync}
     * @param inSync the in-sync set when the mirror last took part in an activation or joined the
     *     set; empty if it never did
     * @param history the extent's epochs up to that time
     * @param key the encryption key, as {@link WrappedKey#toString} writes it; empty if unencrypted
     * @param lineage the record of whether the volume is a clone, as a list of one element; empty
     *     if the mirror's label has no such record
     */
    public record MirrorWords(
            long id,
            long volume,
            String volumeName,
            long volumeBytes,
            long extent,
            int index,
            long extentBytes,
            Position last,
            long accepted,
            boolean suspect,
            long stale,
            long setVersion,
            List<Long> inSync,
            List<Position> history,
            List<CutWords> snapshots,
            String key,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Lineage> lineage) {

        /** Copies the lists. */
        public MirrorWords {
            inSync = List.copyOf(inSync);
            history = List.copyOf(history);
            snapshots = List.copyOf(snapshots);
            lineage = List.copyOf(lineage);
        }

        /** The newest epoch that the mirror knows to have been activated; 0 if none. */
        long activated() {
            return history.isEmpty() ? 0 : history.getLast().epoch();
        }
    }

    /** A snapshot on a mirror, with the write position at which it was taken. */
    public record CutWords(long snapshot, Position at) {}
}
