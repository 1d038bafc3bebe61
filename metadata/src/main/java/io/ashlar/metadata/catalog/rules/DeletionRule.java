package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which volumes may be deleted, and for how long a deleted one is kept. {@link Conflicts}
 * applies the protection to every event that deletes a volume.
 */
public final class DeletionRule {

    private DeletionRule() {}

    /** Returns the settings that are in effect. */
    public static DeletionSettings settings(TablesView tables) {
        return tables.table(Schema.DELETION_SETTINGS)
                .get(DeletionSettings.KEY)
                .map(row -> inEffect(tables, row))
                .orElse(DeletionSettings.DEFAULT);
    }

    /**
     * Returns what a stored row means. Unless it is explicit, a value that loses data counts only
     * where it cannot be a default of release 0.3.0. Those were deletion for space, and no undelete
     * period except in a cluster from {@code init}. A row with both defaults was stored only after
     * a change back to them, which counts as turning the period off.
     */
    private static DeletionSettings inEffect(TablesView tables, DeletionSettings row) {
        if (row.explicit()) {
            return DeletionSettings.of(row.undeletePeriod(), row.deleteSnapshotsForSpace());
        }
        boolean periodWasSet =
                row.undeletePeriod().isPresent()
                        || row.deleteSnapshotsForSpace()
                        || tables.table(Schema.MACHINES).get(MachineRule.KEY).isPresent();
        return periodWasSet
                ? DeletionSettings.of(row.undeletePeriod(), false)
                : DeletionSettings.DEFAULT;
    }

    public static boolean isProtected(TablesView tables, VolumeId volume) {
        return VolumeSettings.parse(SettingsRule.stored(tables, volume))
                .isSet(VolumeSetting.DELETE_PROTECTION);
    }

    /** Returns the refusal to delete a volume, if it is protected. No option overrides it. */
    public static Optional<Answer.Rejected> protection(TablesView tables, VolumeId volume) {
        return isProtected(tables, volume)
                ? Optional.of(Rejections.ofProtectedVolume(Views.name(tables, volume)))
                : Optional.empty();
    }

    /**
     * Returns for how long a volume is kept if it is deleted now. One that was created for a
     * restore which has not finished has no data of its own, and is not kept.
     */
    public static Optional<Period> period(TablesView tables, VolumeRow volume) {
        return settings(tables)
                .undeletePeriod()
                .filter(_ ->
                        !volume.deleted()
                                && tables.rewrites()
                                        .get(volume.id())
                                        .filter(row ->
                                                row.progress().undo()
                                                                == RewriteProgress.Undo.DELETION
                                                        && !row.imported())
                                        .isEmpty());
    }

    /**
     * Returns why only an administrator may cause an event, if it removes a protection, or data
     * that could otherwise be undeleted.
     */
    public static Optional<String> needsAdministrator(TablesView tables, Event event) {
        return switch (event) {
            case Event.VolumePurged _ -> Optional.of("purge a deleted volume");
            case Event.VolumeDeleted e
                    when find(tables, e.volume()).isPresent()
                            || period(tables, tables.volumes().require(e.volume())).isPresent() ->
                    Optional.of("purge a volume: delete it without purging");
            case Event.ReplicationDeleted e
                    when e.volumes() && settings(tables).undeletePeriod().isPresent() ->
                    Optional.of(
                            "delete replicas with their group, which cannot be undone: promote and delete the group, and then delete its volumes");
            case Event.VolumeSettingsChanged e
                    when isProtected(tables, e.policy().volume())
                            && !VolumeSettings.parse(e.next())
                                    .isSet(VolumeSetting.DELETE_PROTECTION) ->
                    Optional.of("turn off a volume's delete protection");
            default -> Optional.empty();
        };
    }

    /** Returns the record of a volume's deletion, if it can be undeleted. */
    public static Optional<DeletedVolume> find(TablesView tables, VolumeId volume) {
        return tables.volumes().get(volume).flatMap(row -> find(tables, row));
    }

    private static Optional<DeletedVolume> find(TablesView tables, VolumeRow volume) {
        return volume.recoverable()
                ? tables.table(Schema.DELETED_VOLUMES)
                        .get(new VolumeReference(volume.name(), volume.id()).toString())
                : Optional.empty();
    }

    /** Whether a volume's snapshots were deleted with it, and are kept only for an undelete. */
    public static boolean hidesSnapshots(TablesView tables, VolumeRow volume) {
        return find(tables, volume).filter(row -> !row.keepSnapshots()).isPresent();
    }

    public static boolean hidesSnapshots(TablesView tables, VolumeId volume) {
        return tables.volumes().get(volume).filter(row -> hidesSnapshots(tables, row)).isPresent();
    }

    /**
     * Returns the first deleted volumes whose {@code NAME~ID} has this prefix, and sorts after
     * {@code after}.
     */
    public static List<DeletedVolume> page(
            TablesView tables, String prefix, String after, int maximum) {
        String first = after.isEmpty() || after.compareTo(prefix) < 0 ? prefix : after + " ";
        String last = prefix + Character.MAX_VALUE;
        return first.compareTo(last) > 0
                ? List.of()
                : tables.table(Schema.DELETED_VOLUMES).page(first, last, maximum).stream()
                        .map(Map.Entry::getValue)
                        .toList();
    }

    /** Returns the command that purges a recoverable volume. */
    public static String purgeCommand(TablesView tables, VolumeRow volume) {
        return "ashlar volume purge " + Views.reference(tables, volume);
    }

    /** Returns the message for a request that needs a recoverable volume. */
    static String wasDeleted(TablesView tables, VolumeRow volume) {
        return "volume '%s' was deleted: 'ashlar volume undelete %s' brings it back"
                .formatted(volume.name(), Views.reference(tables, volume));
    }
}
