package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.DiskIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a store has of one cluster at one time. It does not depend on the volumes that exist, so a
 * repeated restore makes the same plan.
 *
 * @param cluster empty if no backup records its cluster
 * @param record empty if the store has none
 * @param volumes sorted by name
 * @param warnings the damage that has affected the plan
 */
public record RestorePlan(
        String cluster,
        Optional<ClusterRecords.Version> record,
        List<Volume> volumes,
        List<String> warnings) {

    /**
     * What the operator asks for.
     *
     * @param prefix the start of the volumes' names
     * @param excluded names of volumes
     * @param at empty for the cluster as it last was
     */
    public record Scope(
            String prefix, Set<String> excluded, Optional<String> cluster, Optional<Instant> at) {

        boolean includes(String volume) {
            return volume.startsWith(prefix) && !excluded.contains(volume);
        }

        /** The latest time of a backup, in ms since 1970. Users see times in whole seconds. */
        public long untilMillis() {
            return at.map(time -> time.getEpochSecond() * 1000 + 999).orElse(Long.MAX_VALUE);
        }

        /** Whether it leaves out no volume. */
        public boolean isWhole() {
            return prefix.isEmpty() && excluded.isEmpty();
        }
    }

    /**
     * One volume of the cluster.
     *
     * @param id its id in that cluster; 0 if it is unknown
     */
    public record Volume(String name, long id, Optional<DiskIdentity> disk, Choice choice) {}

    /** What a restore does for a volume. */
    public sealed interface Choice {}

    /**
     * It restores this backup.
     *
     * @param saved the volume as it was at the time of the plan
     * @param remark why a newer backup is passed over, or empty
     */
    public record Restorable(Backup backup, Backups.Original saved, String remark)
            implements Choice {}

    /** The volume should be restored, but cannot be. */
    public record Missing(String reason) implements Choice {}

    /** The volume is not expected back. */
    public record LeftOut(String reason) implements Choice {}
}
