package io.ashlar.ops.explain;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The volumes that a diagnosis examines, and counts of the others. It reads the volumes page by
 * page, and its memory does not depend on their number. Not modified after {@link #scan}.
 */
public final class DegradedVolumes {

    /** The result for a cluster whose status reports no such volume. */
    public static final DegradedVolumes NONE = new DegradedVolumes(Set.of());

    /** The numbers of volumes in each state other than healthy. */
    public record Counts(long unavailable, long degraded) {}

    private record Found(VolumeRow row, VolumeHealth health) {}

    private final Set<String> waitingNames;
    private final List<Found> waiting = new ArrayList<>();
    private final TreeSet<Found> worst =
            new TreeSet<>(
                    Comparator.comparingInt((Found found) -> found.health.reachable())
                            .thenComparing(found -> found.row.name())
                            .thenComparing(found -> found.row.id()));
    private long read;
    private long omitted;
    private long unavailable;
    private long degraded;

    private DegradedVolumes(Set<String> waitingNames) {
        this.waitingNames = waitingNames;
    }

    /**
     * Reads all volumes, including the deleted ones whose snapshots were kept.
     *
     * @param waiting the names of the volumes whose writes wait, which are always examined
     */
    public static DegradedVolumes scan(MetadataClient metadata, Set<String> waiting) {
        DegradedVolumes result = new DegradedVolumes(waiting);
        metadata.volumePages()
                .withRetained()
                .each(
                        true,
                        VolumeSelection.ALL,
                        page -> {
                            for (int i = 0; i < page.health().size(); i++) {
                                result.add(new Found(page.volumes().get(i), page.health().get(i)));
                            }
                            return true;
                        });
        return result;
    }

    private void add(Found found) {
        read++;
        boolean lacksMirrors = found.health.reachable() < found.row.policy().mirrors();
        if (lacksMirrors && found.row.live()) {
            if (found.health.reachable() == 0) {
                unavailable++;
            } else {
                degraded++;
            }
        }
        if (waitingNames.contains(found.row.name())) {
            waiting.add(found);
        } else if (lacksMirrors) {
            worst.add(found);
            if (worst.size() > Overview.MAX_EXAMINED) {
                worst.pollLast();
                omitted++;
            }
        }
    }

    /** The volumes whose writes wait, and those with the fewest reachable mirrors. */
    public Answer.Volumes examined() {
        List<Found> all = new ArrayList<>(waiting);
        all.addAll(worst);
        return new Answer.Volumes(
                all.stream().map(Found::row).toList(),
                all.stream().map(Found::health).toList(),
                "");
    }

    /** The number of degraded volumes that are not in {@link #examined}. */
    public long omitted() {
        return omitted;
    }

    /** The number of volumes read. */
    public long read() {
        return read;
    }

    public Counts counts() {
        return new Counts(unavailable, degraded);
    }
}
