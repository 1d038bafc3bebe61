package io.ashlar.metadata.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Asks for volumes page by page, so that no answer grows with the cluster. What is made or deleted
 * meanwhile may be missing or not; everything else comes once.
 */
public final class VolumePages {

    /** The group looks at so many volumes for one answer. */
    public static final int PAGE = 1000;

    private final Function<Query.ListVolumes, Answer.Volumes> group;

    /** Asks through {@code group}, which turns a rejection into an exception. */
    public VolumePages(Function<Query.ListVolumes, Answer.Volumes> group) {
        this.group = group;
    }

    /** All at once, for those who need them all. */
    public Answer.Volumes all(boolean health) {
        return all(health, VolumeSelection.ALL);
    }

    /** Those of a selection; its end tells whether there are more. */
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
     * Gives each page to {@code reader} as it comes, until that has enough.
     *
     * @return the name after which there may be more; empty if there are none
     */
    public String each(boolean health, VolumeSelection wanted, Predicate<Answer.Volumes> reader) {
        String after = wanted.after();
        int left = wanted.most() == 0 ? Integer.MAX_VALUE : wanted.most();
        do {
            VolumeSelection part = wanted.after(after, Math.min(left, PAGE));
            Answer.Volumes page = ask(new Query.ListVolumes(health, part));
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

    /** A group of an earlier version answers with all volumes, whatever was asked for. */
    private Answer.Volumes ask(Query.ListVolumes query) {
        Answer.Volumes answer = group.apply(query);
        VolumeSelection wanted = query.selection();
        List<VolumeRow> volumes = new ArrayList<>();
        List<VolumeHealth> healths = new ArrayList<>();
        for (int i = 0; i < answer.volumes().size(); i++) {
            VolumeRow volume = answer.volumes().get(i);
            Optional<VolumeHealth> health = answer.healthOf(i);
            if (wanted.has(volume, health)) {
                if (volumes.size() == wanted.most()) {
                    return new Answer.Volumes(volumes, healths, volumes.getLast().name());
                }
                volumes.add(volume);
                health.ifPresent(healths::add);
            }
        }
        return new Answer.Volumes(volumes, healths, answer.next());
    }
}
