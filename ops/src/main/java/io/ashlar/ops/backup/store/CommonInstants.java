package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Chooses a backup of each volume, so that volumes that were backed up together get one instant.
 */
final class CommonInstants {

    /** What the backups of one snapshot group have in common. */
    private record Group(long id, long atMillis) {
        static Group of(Root root) {
            return new Group(root.extension().group(), root.backup().atMillis());
        }
    }

    private final Map<Group, List<Root>> groups;

    /** The history of the volume to which each backup belongs, if that volume is restored. */
    private final Map<Root, List<Root>> histories = new HashMap<>();

    /**
     * Prepares the choice.
     *
     * @param all the backups of all volumes, including deleted ones
     * @param restored the backups of each volume to restore, the oldest first
     */
    CommonInstants(List<Root> all, List<List<Root>> restored) {
        this.groups =
                all.stream()
                        .filter(CommonInstants::mayBeInGroup)
                        .collect(Collectors.groupingBy(Group::of));
        restored.forEach(history -> history.forEach(root -> histories.put(root, history)));
    }

    /**
     * Releases before 0.4.0 did not record groups, and the runs of two schedules can begin in the
     * same millisecond.
     */
    private static boolean mayBeInGroup(Root root) {
        int size = root.extension().groupSize();
        return size > 0
                ? size > 1
                : root.hasGroupSchedule()
                        || root.extension().volume() == null
                        || !root.name()
                                .equals(
                                        Backups.nameAt(
                                                Instant.ofEpochMilli(root.backup().atMillis())));
    }

    /**
     * Returns the backup to restore from a volume's history.
     *
     * @param hasLeftGroup whether the volume is known to share no backup schedule any more
     * @throws StorageException {@code CONFLICT} if the operator must name one
     */
    Root choose(List<Root> history, boolean hasLeftGroup) {

        Root chosen =
                newestComplete(history)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.CONFLICT,
                                        "no run of its schedule has a backup of every volume: to restore it alone, run 'ashlar backup restore %s'"
                                                .formatted(name(history.getLast()))));
        group(chosen).forEach(partner -> requireSameInstant(chosen, partner, hasLeftGroup));
        return chosen;
    }

    /** A volume whose schedule has other volumes gets the last backup that all of them have. */
    private Optional<Root> newestComplete(List<Root> history) {
        List<Root> scheduled =
                history.reversed().stream().takeWhile(Root::hasGroupSchedule).toList();
        Optional<Root> complete = scheduled.stream().filter(this::isOfCompleteRun).findFirst();
        return scheduled.stream().anyMatch(root -> root.extension().groupSize() > 1)
                ? complete
                : complete.or(() -> Optional.of(history.getLast()));
    }

    /** A schedule of one volume counts too, because the volume's group may use another store. */
    private boolean isOfCompleteRun(Root root) {
        int size = root.extension().groupSize();
        return size == 1 ? root.schedule().isPresent() : group(root).size() >= Math.max(2, size);
    }

    private List<Root> group(Root root) {
        return mayBeInGroup(root) ? groups.getOrDefault(Group.of(root), List.of()) : List.of();
    }

    /**
     * Only the record shows whether a volume has left its group, or its later backups have failed.
     */
    private void requireSameInstant(Root chosen, Root partner, boolean hasLeftGroup) {
        List<Root> history = histories.getOrDefault(partner, List.of(partner));
        Root other = newestComplete(history).orElse(partner);
        if (history.indexOf(other) > history.indexOf(partner)
                && !(hasLeftGroup && other.schedule().isPresent())) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "%1$s was taken together with '%2$s', whose backup %3$s is later: run 'ashlar backup restore %1$s', and restore '%2$s' from that instant too if they belong together"
                            .formatted(name(chosen), partner.backup().volume(), name(other)));
        }
    }

    private static String name(Root root) {
        return root.backup().fullName();
    }
}
