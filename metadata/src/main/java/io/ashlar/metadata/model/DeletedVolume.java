package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;

/**
 * A deleted volume that is kept for the undelete period. Its other rows stay as they are, so it is
 * repaired, moved and scrubbed like any volume. It is published to {@link #NODE} alone, which
 * fences all clients. Times are in ms since 1970, on the leader's clock.
 *
 * @param keepSnapshots whether its snapshots stay in use under its name, and outlive the purge
 * @param saved what the deletion has removed from the other tables
 */
public record DeletedVolume(
        VolumeId volume,
        String name,
        long deletedMillis,
        long expiresMillis,
        boolean keepSnapshots,
        Saved saved) {

    /** The node to which such a volume is published. No client has this name. */
    public static final String NODE = "ashlar.io/deleted";

    /**
     * What the volume gets back when it is undeleted.
     *
     * @param rewrite its unfinished rewrite, if that has left mixed content
     */
    public record Saved(
            List<String> formerNames,
            List<Schedule> schedules,
            List<Assignment> assignments,
            Optional<BackupRow> lastBackup,
            Optional<RewriteRow> rewrite) {
        /** Copies the lists. */
        public Saved {
            formerNames = List.copyOf(formerNames);
            schedules = List.copyOf(schedules);
            assignments = List.copyOf(assignments);
        }
    }

    /**
     * A snapshot schedule or backup schedule that included the volume.
     *
     * @param adminOnly whether only an administrator may change it
     */
    public record Schedule(long id, ScheduleSettings settings, boolean adminOnly) {}

    /** Returns {@code NAME~ID}, which is the row's key. */
    public String key() {
        return new VolumeReference(name, volume).toString();
    }

    /** Returns a copy whose snapshots are deleted with it. */
    public DeletedVolume withSnapshotsDeleted() {
        return copy().with(DeletedVolume::keepSnapshots, false).build();
    }

    /** Returns a copy that does not expire before this time. */
    public DeletedVolume keptUntil(long millis) {
        return copy().with(DeletedVolume::expiresMillis, Math.max(expiresMillis, millis)).build();
    }

    /** Returns the row for tables that are imported from an export. */
    public DeletedVolume asImported() {
        Saved imported =
                Copy.of(Saved.class, saved)
                        .with(Saved::rewrite, saved.rewrite.map(RewriteRow::asImported))
                        .build();
        return copy().with(DeletedVolume::saved, imported).build();
    }

    private Copy<DeletedVolume> copy() {
        return Copy.of(DeletedVolume.class, this);
    }
}
