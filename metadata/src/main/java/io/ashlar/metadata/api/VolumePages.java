package io.ashlar.metadata.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Lists volumes page by page, so that the size of each answer is bounded. A volume that is created
 * or deleted during the listing may or may not appear. Every other volume appears exactly once.
 *
 * @param group answers the queries; it must throw if one is rejected
 */
public record VolumePages(Function<Query.ListVolumes, Answer.Volumes> group) {

    /** The maximum number of volumes that the leader examines for one page. */
    public static final int PAGE = 1000;

    /** Returns pages that also list the deleted volumes whose snapshots were kept. */
    public VolumePages withRetained() {
        return new VolumePages(query ->
                group.apply(new Query.ListVolumes(query.health(), query.selection(), true)));
    }

    /** Returns all volumes in one list. */
    public Answer.Volumes all(boolean health) {
        return all(health, VolumeSelection.ALL);
    }

    /**
     * Returns the selected volumes in one list, whose {@code next} shows whether more may follow.
     */
    public Answer.Volumes all(boolean health, VolumeSelection wanted) {
        List<VolumeRow> volumes = new ArrayList<>();
        List<VolumeHealth> healths = new ArrayList<>();
        String next =
                each(
                        health,
                        wanted,
                        page -> {
                            volumes.addAll(page.volumes());
                            healths.addAll(page.health());
                            return true;
                        });
        return new Answer.Volumes(volumes, healths, next);
    }

    /**
     * Passes each page to {@code reader}, until the reader returns false.
     *
     * @return the name after which more volumes may follow; empty if there are none
     */
    public String each(boolean health, VolumeSelection wanted, Predicate<Answer.Volumes> reader) {
        String after = wanted.after();
        int left = wanted.most() == 0 ? Integer.MAX_VALUE : wanted.most();
        do {
            VolumeSelection part = wanted.after(after, Math.min(left, PAGE));
            Answer.Volumes page = group.apply(new Query.ListVolumes(health, part));
            left -= page.volumes().size();
            if (!page.next().isEmpty() && page.next().compareTo(after) <= 0) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        "the list of volumes does not advance: the page after '%s' names '%s' as its cursor"
                                .formatted(after, page.next()));
            }
            after = page.next();
            if (!reader.test(page)) {
                return after;
            }
        } while (left > 0 && !after.isEmpty());
        return after;
    }
}
