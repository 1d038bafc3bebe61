package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.SnapshotClone;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What keeps a deleted volume in the tables. The volume goes when all of these snapshots are
 * deleted, and all of these clones are flattened or deleted.
 */
public record Dependents(List<VolumeRow> clones, List<SnapshotRow> snapshots) {

    /** The maximum number of commands in a message. */
    private static final int MAX_COMMANDS = 8;

    /** Finds the dependents of a deleted volume. */
    public static Dependents of(TablesView tables, VolumeRow volume) {
        List<VolumeRow> clones = new ArrayList<>();
        List<SnapshotRow> named = new ArrayList<>();
        Deque<SnapshotRow> open = new ArrayDeque<>(Views.snapshots(tables, volume.id()));
        Map<SnapshotKey, List<SnapshotRow>> byParent = Map.of();
        while (!open.isEmpty()) {
            SnapshotRow row = open.remove();
            if (!row.deleted()) {
                named.add(row);
            }
            List<VolumeId> direct =
                    tables.table(Schema.CLONES)
                            .rows(SnapshotClone.first(row.key()), SnapshotClone.last(row.key()));
            direct.forEach(id -> clones.add(tables.volumes().require(id)));
            if (row.references() > direct.size()) {
                // The other references are from snapshots of clones, to which no index leads.
                if (byParent.isEmpty()) {
                    byParent =
                            Views.findSnapshots(tables, other -> other.origin().isPresent())
                                    .stream()
                                    .collect(
                                            Collectors.groupingBy(
                                                    other -> other.origin().orElseThrow().key()));
                }
                open.addAll(byParent.getOrDefault(row.key(), List.of()));
            }
        }
        return new Dependents(List.copyOf(clones), List.copyOf(named));
    }

    /** Returns the command that deletes a snapshot. */
    public static String deletion(TablesView tables, SnapshotRow row) {
        if (DeletionRule.hidesSnapshots(tables, row.volume())) {
            return DeletionRule.purgeCommand(tables, tables.volumes().require(row.volume()));
        }
        return "ashlar snapshot delete %s@%s"
                .formatted(Views.name(tables, row.volume()), row.name());
    }

    /**
     * Returns what an operator can do about the device class that a volume requires. The class of a
     * deleted volume cannot be changed.
     */
    public static String classRemedy(TablesView tables, VolumeRow volume) {
        if (volume.live()) {
            return "add a device of that class, or remove the requirement with 'ashlar volume set %s --device-class any'"
                    .formatted(volume.name());
        }
        Dependents dependents = of(tables, volume);
        List<String> commands = new ArrayList<>();
        if (volume.recoverable()) {
            commands.add(DeletionRule.purgeCommand(tables, volume));
        }
        dependents.clones.forEach(clone ->
                commands.add(
                        clone.recoverable()
                                ? DeletionRule.purgeCommand(tables, clone)
                                : "ashlar volume flatten " + clone.name()));
        dependents.snapshots.forEach(row -> commands.add(deletion(tables, row)));
        return "the volume is deleted, and kept for "
                + (volume.recoverable() ? "the undelete period" : "its clones or snapshots")
                + "; add a device of that class, or release the volume with "
                + quoted(commands.stream().distinct().toList());
    }

    /** Lists the first commands in quotes, and counts the others. */
    public static String quoted(List<String> commands) {
        return Names.first(commands.stream().map("'%s'"::formatted).toList(), MAX_COMMANDS)
                + (commands.size() > MAX_COMMANDS ? " such commands" : "");
    }
}
