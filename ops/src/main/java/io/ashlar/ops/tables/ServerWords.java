package io.ashlar.ops.tables;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import java.util.List;
import java.util.UUID;

/**
 * What a server's directories say of themselves: its own, and those of its devices. {@code ashlar
 * device describe} writes it as JSON, so that what is on several machines can be put together.
 *
 * @param format of this description
 * @param atMillis when it was written, in ms since 1970
 * @param server its name
 * @param identity that goes with the name
 * @param cluster to which the server belongs
 */
public record ServerWords(
        int format,
        long atMillis,
        String server,
        UUID identity,
        UUID cluster,
        List<DeviceWords> devices) {

    /** The one that this version writes and reads. */
    static final int FORMAT = 1;

    /** Copies the list. */
    public ServerWords {
        devices = List.copyOf(devices);
    }

    /**
     * A device that nobody uses.
     *
     * @param cluster to which it belongs
     * @param path its directory
     * @param capacity in bytes
     */
    public record DeviceWords(
            UUID id, UUID cluster, String path, long capacity, List<MirrorWords> mirrors) {

        /** Copies the list. */
        public DeviceWords {
            mirrors = List.copyOf(mirrors);
        }
    }

    /**
     * A mirror on it.
     *
     * @param volumeBytes size of the volume
     * @param index the extent's place in the volume
     * @param extentBytes size of the extent
     * @param last position of its newest change
     * @param accepted the highest epoch it has accepted
     * @param suspect whether it may have lost unflushed data
     * @param stale how many of its blocks an unfinished resync has yet to bring
     * @param setVersion of the in-sync set when the extent was last activated with this mirror
     * @param inSync who was in it; nobody if the mirror never was
     * @param history the epochs until then
     * @param key by which it is encrypted, as {@link WrappedKey#toString} writes it; empty if it is
     *     not
     * @param lineage whether its volume is a clone: one element, or none if the label does not say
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

        /** Of a mirror whose label has no lineage. */
        public MirrorWords(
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
                String key) {
            this(
                    id,
                    volume,
                    volumeName,
                    volumeBytes,
                    extent,
                    index,
                    extentBytes,
                    last,
                    accepted,
                    suspect,
                    stale,
                    setVersion,
                    inSync,
                    history,
                    snapshots,
                    key,
                    List.of());
        }

        /** Copies the lists. */
        public MirrorWords {
            inSync = List.copyOf(inSync);
            history = List.copyOf(history);
            snapshots = List.copyOf(snapshots);
            lineage = List.copyOf(lineage);
        }

        /** The newest epoch of which it knows that it began; 0 if it knows of none. */
        long activated() {
            return history.isEmpty() ? 0 : history.getLast().epoch();
        }
    }

    /** A snapshot that a mirror has. */
    public record CutWords(long snapshot, Position at) {}
}
