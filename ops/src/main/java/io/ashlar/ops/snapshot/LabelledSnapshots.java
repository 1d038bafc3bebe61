package io.ashlar.ops.snapshot;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds snapshots with their labels, and changes those. */
public record LabelledSnapshots(MetadataClient metadata) {
    private static final int PAGE = 1000;

    /** Reads all pages of a {@link Query.FindSnapshots}. */
    public List<FoundSnapshot> find(String prefix, long id) {
        List<FoundSnapshot> all = new ArrayList<>();
        String after = "";
        do {
            Answer.FoundSnapshots page =
                    metadata.ask(
                            new Query.FindSnapshots(prefix, id, after, PAGE),
                            Answer.FoundSnapshots.class);
            all.addAll(page.snapshots());
            after = page.next();
        } while (!after.isEmpty());
        return all;
    }

    /** Lists a volume's snapshots, oldest first. */
    public List<FoundSnapshot> ofVolume(String volume) {
        var _ = metadata.volumeOrRetained(volume); // throws if there is no such volume
        return find(volume + "@", 0);
    }

    public FoundSnapshot get(SnapshotName name) {
        return ofVolume(name.volume()).stream()
                .filter(found -> found.row().name().equals(name.snapshot()))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "there is no snapshot '" + name + "'"));
    }

    /** Returns what a snapshot of this volume may lack, as a value of {@link MissingData}. */
    public String missingData(VolumeRow volume, SnapshotRow snapshot) {
        return MissingData.ofSnapshot(
                volume,
                find(volume.name() + "@", snapshot.id().value()).stream()
                        .findFirst()
                        .map(FoundSnapshot::labels)
                        .orElse(Map.of()));
    }

    /** Sets some labels and removes others, atomically. */
    public FoundSnapshot label(SnapshotName name, Map<String, String> set, Set<String> remove) {
        metadata.submit(
                new Command.LabelSnapshot(
                        name.snapshot(), new Command.SetLabels(name.volume(), set, remove)),
                Answer.Done.class);
        return get(name);
    }
}
