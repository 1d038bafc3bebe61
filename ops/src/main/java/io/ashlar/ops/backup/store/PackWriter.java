package io.ashlar.ops.backup.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects frames (compressed pieces of a backup) in large objects called packs, and starts the
 * upload of each pack when it is full. Used by one thread.
 */
final class PackWriter {
    private final VolumeStore store;
    private final String prefix;
    private final Ahead<Integer> uploads;
    private final Map<String, Integer> lengths = new HashMap<>();
    private final List<PackForm.Frame> pending = new ArrayList<>();
    private String name = "";
    private int length;

    /**
     * Creates a writer whose pack names begin with {@code prefix}. No other writer may use that
     * prefix.
     */
    PackWriter(VolumeStore store, String prefix, Ahead<Integer> uploads) {
        this.store = store;
        this.prefix = prefix;
        this.uploads = uploads;
    }

    /** Appends a frame, and returns its location. */
    Place add(PackForm.Frame frame) {
        if (isEmpty()) {
            name = store.packs() + prefix + "-" + lengths.size();
            length = PackForm.HEADER_BYTES;
        }
        Place place = new Place(name, length, store.form().sealedBytes(frame));
        pending.add(frame);
        length += place.length();
        lengths.put(name, length);
        if (length >= store.environment().packBytes()) {
            flush();
        }
        return place;
    }

    /** Whether the upload of every frame has been started. */
    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Starts the upload of the current pack, even if it is not full. */
    void flush() {
        if (isEmpty()) {
            return;
        }
        String object = name;
        List<PackForm.Frame> frames = new ArrayList<>(pending);
        pending.clear();
        uploads.add(
                length,
                () -> {
                    byte[] pack = store.form().seal(store.form().header(object), object, frames);
                    frames.clear(); // only the pack counts against the memory limit
                    store.objects().write(object, pack);
                    return pack.length;
                });
    }

    /** The length of each pack so far, by object name. */
    Map<String, Integer> lengths() {
        return lengths;
    }
}
