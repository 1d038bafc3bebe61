package io.ashlar.ops.tables;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The logical block sizes that an operator gives to rebuilt volumes, because devices do not record
 * them.
 *
 * @param byName the block size in bytes, by volume name
 */
public record BlockSizes(Map<String, Integer> byName) {

    /** Copies the map. */
    public BlockSizes {
        byName = Map.copyOf(byName);
    }

    /**
     * Returns the rows with these block sizes.
     *
     * @throws StorageException {@code INVALID} if a volume is missing or cannot have its block size
     */
    public List<TableRow> applyTo(List<TableRow> rows) {
        Set<String> missing = new TreeSet<>(byName.keySet());
        List<TableRow> changed = new ArrayList<>();
        for (TableRow row : rows) {
            if (row instanceof TableRow.Volume(VolumeRow volume) && missing.remove(volume.name())) {
                changed.add(new TableRow.Volume(applyTo(volume)));
            } else {
                changed.add(row);
            }
        }
        if (!missing.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID, "--block-size names no recovered volume: " + missing);
        }
        return changed;
    }

    private VolumeRow applyTo(VolumeRow volume) {
        int bytes = byName.getOrDefault(volume.name(), volume.blockBytes());
        if (!VolumeRow.isBlockSize(bytes) || volume.sizeBytes() % bytes != 0) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the block size of volume '%s' must be 512 or 4096, and divide its size of %s bytes"
                            .formatted(volume.name(), volume.sizeBytes()));
        }
        return volume.withBlockBytes(bytes);
    }
}
