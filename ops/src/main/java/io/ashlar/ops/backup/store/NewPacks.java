package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes and uploads the packs that one backup command creates. A pack is an object in the store
 * that holds many compressed pieces of data or of block maps. Data and block maps go into separate
 * packs. Used by one thread.
 */
final class NewPacks implements AutoCloseable {
    private static final int UPLOADS = 16;

    /** The memory limit for the uploads in flight, as a multiple of the pack size. */
    private static final double FULL_PACKS = 3.5;

    private static final Pattern ID = Pattern.compile("[0-9a-f]+-[0-9a-f]{8}(-\\d+)?");

    private final VolumeStore store;
    private final String id;
    private final Ahead<Integer> uploads;
    private final PackWriter data;
    private final PackWriter maps;
    private long bytes;
    private int fullDataPacks;

    NewPacks(VolumeStore store) {
        this.store = store;
        this.id =
                "%x-%08x"
                        .formatted(
                                System.currentTimeMillis(),
                                (int) UUID.randomUUID().getLeastSignificantBits());
        this.uploads =
                store.ahead(
                        UPLOADS,
                        (long) (FULL_PACKS * store.environment().packBytes()),
                        size -> bytes += size);
        this.data = new PackWriter(store, id + "-data", uploads);
        this.maps = new PackWriter(store, id + "-maps", uploads);
    }

    /**
     * The id of this command, which is the name prefix of its packs, checkpoints and pending roots.
     */
    String id() {
        return id;
    }

    /** The objects in a directory whose names begin with the {@link #id} of any command. */
    static List<String> listByCommands(VolumeStore store, String directory) {
        return store.objects().list(directory).stream()
                .map(ObjectStore.Entry::name)
                .filter(name -> ID.matcher(name.substring(directory.length())).matches())
                .toList();
    }

    /** Adds a frame of blocks. */
    Place data(PackForm.Frame frame) {
        Place place = data.add(frame);
        fullDataPacks += isAtPackBoundary() ? 1 : 0;
        return place;
    }

    int fullDataPacks() {
        return fullDataPacks;
    }

    /** Whether the last call of {@link #data} filled a pack. */
    boolean isAtPackBoundary() {
        return data.isEmpty();
    }

    /** Adds the map of a part. */
    BackupMap.Part leaf(Leaf leaf) {
        Place place = maps.add(store.form().compress(leaf.bytes()));
        return new BackupMap.Part(place, List.copyOf(leaf.packs()), (int) leaf.blocks());
    }

    /** Stores the map of a part in {@code map}, or removes the part if it has no data. */
    void put(BackupMap map, int part, Leaf leaf) {
        if (leaf.isEmpty()) {
            map.parts().remove(part);
        } else {
            map.parts().put(part, leaf(leaf));
        }
    }

    Place map(BackupMap map) {
        map.addMinLengths(data.lengths());
        map.addMinLengths(maps.lengths());
        return maps.add(store.form().compress(map.bytes()));
    }

    /** How many bytes were stored. */
    long bytes() {
        return bytes;
    }

    /**
     * Starts the upload of all frames, and runs an action on another thread once they are stored.
     */
    void whenStored(Runnable action) {
        data.flush();
        maps.flush();
        uploads.addAfterEarlier(() -> {
            action.run();
            return 0;
        });
    }

    /** Uploads all frames, and waits until they are stored. */
    void finish() {
        data.flush();
        maps.flush();
        uploads.finish();
    }

    /** Checks that the store lists every pack that it has acknowledged, with its full length. */
    void requireStored() {
        Map<String, Integer> missing = new TreeMap<>(data.lengths());
        missing.putAll(maps.lengths());
        store.objects()
                .list(store.packs() + id)
                .forEach(entry -> missing.remove(entry.name(), (int) entry.bytes()));
        if (!missing.isEmpty()) {
            throw lost(missing.keySet());
        }
    }

    static StorageException lost(Set<String> packs) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "the store has lost or damaged %s while this command ran: try again"
                        .formatted(packs.iterator().next()));
    }

    /** Cancels the uploads, and returns the names of all packs that may have been stored. */
    List<String> cancel() {
        uploads.close();
        return Stream.of(data, maps).flatMap(packs -> packs.lengths().keySet().stream()).toList();
    }

    @Override
    public void close() {
        uploads.close();
    }
}
