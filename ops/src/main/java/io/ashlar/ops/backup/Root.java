package io.ashlar.ops.backup;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A backup as it is stored: one frame with two JSON documents. Earlier releases write and read only
 * the first.
 */
record Root(Backup backup, Extension extension) {
    /**
     * The second document. Where it is missing, all values are zero.
     *
     * @param sequence higher than that of every backup under this volume name when this one began
     * @param timeline increases when the cluster is found to have gone back in time, because its
     *     snapshot ids and marks then repeat
     * @param full whether the backup shares no data with an earlier one
     * @param savedBytes in a checkpoint, the offset below which the map is complete
     */
    record Extension(long sequence, int timeline, boolean full, long savedBytes) {
        static final Extension NONE = new Extension(0, 0, false, 0);
    }

    /** A volume, as opposed to its name, which another volume may have had or may get. */
    record Identity(String cluster, long volumeId) {}

    /** The order of one volume's backups, the oldest first. It does not depend on a clock. */
    static final Comparator<Root> OLDEST_FIRST =
            Comparator.comparingInt((Root root) -> root.extension.timeline)
                    .thenComparingLong(root -> root.backup.snapshotId())
                    .thenComparingLong(Root::sequence)
                    .thenComparing(Root::name);

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    static Identity identity(Backup backup) {
        return new Identity(backup.cluster(), backup.volumeId());
    }

    Identity identity() {
        return identity(backup);
    }

    String name() {
        return backup.name();
    }

    long sequence() {
        return extension.sequence;
    }

    /** Whether both are the same backup, although their maps may be in different places. */
    boolean isVersionOf(Backup other) {
        return backup.equals(other.at(backup.map()));
    }

    /** Whether the command that wrote this checkpoint could still write a root with that name. */
    boolean mayOverwrite(String root) {
        return extension.savedBytes == backup.size() && name().equals(root);
    }

    /** The same backup with another map. */
    Root at(Place map) {
        return new Root(backup.at(map), extension);
    }

    void write(VolumeStore store, String object) {
        try {
            String text = JSON.writeValueAsString(backup) + JSON.writeValueAsString(extension);
            store.objects()
                    .write(
                            object,
                            store.form().sealObject(object, text.getBytes(StandardCharsets.UTF_8)));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Decodes an object.
     *
     * @throws StorageException {@code CORRUPT} if it is damaged or has another key
     */
    static Root decode(PackForm form, String object, byte[] bytes) {
        try (JsonParser json = JSON.createParser(form.openObject(object, bytes))) {
            Backup backup = JSON.readValue(json, Backup.class);
            return new Root(
                    backup,
                    json.nextToken() == null
                            ? Extension.NONE
                            : JSON.readValue(json, Extension.class));
        } catch (IOException e) {
            throw new StorageException(ErrorCode.CORRUPT, object + " is damaged", e);
        }
    }

    /** The readable checkpoints or pending roots among the listed objects, by object name. */
    static Map<String, Root> readAll(VolumeStore store, List<String> objects) {
        Map<String, Root> roots = new TreeMap<>();
        for (String object : objects) {
            VolumeStore.unlessDamaged(
                            () -> decode(store.form(), object, store.objects().read(object)))
                    .ifPresent(root -> roots.put(object, root));
        }
        return roots;
    }
}
