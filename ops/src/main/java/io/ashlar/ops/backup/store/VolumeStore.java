package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.objects.Compression;
import io.ashlar.common.objects.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Gives one command access to the objects of one volume in a backup store. It builds the objects'
 * names, reads and decodes the compressed pieces (frames) of its data objects (packs), and
 * remembers the packs that it could not read. Thread-safe.
 */
final class VolumeStore {
    private static final int CACHED_HEADERS = 4096;

    private final ObjectStore objects;
    private final String volume;
    private final Optional<BackupKey> key;
    private final PackForm form;
    private final Environment environment;
    private final Map<String, byte[]> headers = new ConcurrentHashMap<>();
    private final Set<String> unreadablePacks = ConcurrentHashMap.newKeySet();

    VolumeStore(
            ObjectStore objects,
            String volume,
            Optional<BackupKey> key,
            Compression compression,
            Environment environment) {
        this.objects = objects;
        this.volume = checked(volume);
        this.key = key;
        this.form = new PackForm(compression, key);
        this.environment = environment;
    }

    /** A valid name cannot be used for path traversal. */
    static String checked(String name) {
        if (!ObjectNames.isValid(name)) {
            throw new StorageException(ErrorCode.INVALID, "'" + name + "' is not a valid name");
        }
        return name;
    }

    /** Whether a failure concerns one object, and not the store as a whole. */
    static boolean isDamage(StorageException e) {
        return e.code() == ErrorCode.CORRUPT
                || e.code() == ErrorCode.NOT_FOUND
                || e.code() == ErrorCode.IO;
    }

    ObjectStore objects() {
        return objects;
    }

    PackForm form() {
        return form;
    }

    Optional<BackupKey> key() {
        return key;
    }

    Environment environment() {
        return environment;
    }

    String volume() {
        return volume;
    }

    void warn(String warning) {
        environment.warnings().accept(warning);
    }

    /** Says how to recover lost or damaged objects, if the store keeps earlier versions. */
    void suggestRewind() {
        Rewind.suggest(objects, environment);
    }

    <T> Ahead<T> ahead(int maxTasks, Consumer<T> use) {
        return ahead(maxTasks, Long.MAX_VALUE, use);
    }

    <T> Ahead<T> ahead(int maxTasks, long maxBytes, Consumer<T> use) {
        return new Ahead<>(environment.threads().get(), maxTasks, maxBytes, use);
    }

    String label() {
        return label(volume);
    }

    static String label(String volume) {
        return volume + "/store.json";
    }

    String lock() {
        return volume + "/lock";
    }

    String roots() {
        return volume + "/backups/";
    }

    String root(String name) {
        return roots() + checked(name);
    }

    String packs() {
        return volume + "/packs/";
    }

    String checkpoints() {
        return volume + "/checkpoints/";
    }

    String pendingRoots() {
        return volume + "/pending/";
    }

    String damageMarkers() {
        return volume + "/damaged/";
    }

    String holds() {
        return volume + "/hold-";
    }

    String deletionMarkers() {
        return volume + "/deleting-";
    }

    Optional<byte[]> readIfPresent(String object) {
        try {
            return Optional.of(objects.read(object));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    BackupMap map(Backup backup) {
        return BackupMap.read(frame(backup.map()));
    }

    /** Reads a backup's block map; empty if the map is damaged or missing. */
    Optional<BackupMap> mapIfReadable(Backup backup) {
        return unlessDamaged(() -> map(backup));
    }

    Optional<Leaf> leafIfReadable(Place place) {
        return unlessDamaged(() -> leaf(place));
    }

    /**
     * Runs a read, and returns empty if the object is damaged or missing. A failure of the whole
     * store is thrown.
     */
    static <T> Optional<T> unlessDamaged(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (StorageException e) {
            if (isDamage(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    Leaf leaf(Place place) {
        return Leaf.read(frame(place));
    }

    /** The content of a frame. A frame counts as damaged only if two attempts fail. */
    byte[] frame(Place place) {
        for (int attempt = 1; ; attempt++) {
            try {
                return form.open(
                        header(place.pack()),
                        place,
                        ByteBuffer.wrap(
                                objects.read(place.pack(), place.offset(), place.length())));
            } catch (StorageException e) {
                headers.remove(place.pack());
                if (!isDamage(e)) {
                    throw e;
                }
                if (attempt == 2) {
                    unreadablePacks.add(place.pack());
                    throw e;
                }
            }
        }
    }

    byte[] header(String pack) {
        byte[] header = headers.get(pack);
        if (header == null) {
            header = objects.read(pack, 0, PackForm.HEADER_BYTES);
            cacheHeader(pack, header);
        }
        return header;
    }

    void cacheHeader(String pack, byte[] header) {
        if (headers.size() >= CACHED_HEADERS) {
            headers.clear();
        }
        headers.put(pack, header);
    }

    /** The packs in which {@link #frame} has failed so far. */
    Set<String> unreadablePacks() {
        return Set.copyOf(unreadablePacks);
    }
}
