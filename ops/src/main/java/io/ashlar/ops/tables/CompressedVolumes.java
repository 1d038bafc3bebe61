package io.ashlar.ops.tables;

import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The volumes of which devices have compressed blocks. Rebuilt tables turn their compression on,
 * because their data may not fit without it.
 *
 * @param ids the volumes' ids, in ascending order
 */
public record CompressedVolumes(List<Long> ids) {

    /** Sorts the ids, and drops duplicates. */
    public CompressedVolumes {
        ids = ids.stream().distinct().sorted().toList();
    }

    /** Scans the block maps of devices that are not in use. */
    public static CompressedVolumes on(List<Path> devices) {
        List<Long> ids = new ArrayList<>();
        for (Path directory : devices) {
            try (DeviceInspector device = DeviceInspector.open(directory)) {
                device.compressedVolumes().forEach(volume -> ids.add(volume.value()));
            }
        }
        return new CompressedVolumes(ids);
    }

    /** Reads server descriptions. Those of earlier versions list no volumes. */
    public static CompressedVolumes in(List<Path> descriptions) {
        return new CompressedVolumes(
                descriptions.stream()
                        .flatMap(file -> Survey.readCompressed(file).stream())
                        .toList());
    }

    /** Returns rebuilt rows with the setting for these volumes. */
    public List<TableRow> applyTo(List<TableRow> rows) {
        Set<Long> compressed = Set.copyOf(ids);
        Map<String, String> label =
                Map.of(VolumeCompression.LABEL, VolumeCompression.ZSTD.toString());
        return rows.stream()
                .map(row ->
                        row instanceof TableRow.Volume(VolumeRow volume)
                                        && compressed.contains(volume.id().value())
                                ? new TableRow.Volume(volume.withLabels(label))
                                : row)
                .toList();
    }
}
