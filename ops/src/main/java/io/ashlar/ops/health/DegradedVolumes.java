package io.ashlar.ops.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The volumes that a diagnosis examines, and counts of the others. It reads the volumes page by
 * page, and its memory does not depend on their number. Not modified after {@link #scan}.
 */
public final class DegradedVolumes {

    /** The result for a cluster whose status reports no such volume. */
    public static final DegradedVolumes NONE = new DegradedVolumes(Set.of());

    /** The numbers of volumes in each state other than healthy. */
    public record Counts(long unavailable, long degraded) {}

    private record Found(VolumeRow row, VolumeHealth health) {
        VolumeId id() {
            return row.id();
        }
    }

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

    /** Returns the names of the first volumes whose writes wait for more in-sync mirrors. */
    public static Set<String> waiting(Answer.Status status) {
        return subjects(status, ProblemKind.WRITES_WAIT).collect(Collectors.toSet());
    }

    private static Stream<String> subjects(Answer.Status status, ProblemKind kind) {
        return status.problems().stream().filter(problem -> problem.is(kind)).map(Problem::subject);
    }

    /** Returns the volumes to examine. The unavailable ones leave room for other causes. */
    List<VolumeId> byUrgency(Answer.Status status) {
        return Stream.of(
                        worst.stream()
                                .filter(found -> found.health.reachable() == 0)
                                .map(Found::id)
                                .limit(Overview.MAX_EXAMINED / 2),
                        waiting.stream().map(Found::id),
                        // A volume that is kept only for clones is in no list.
                        subjects(status, ProblemKind.DEGRADED)
                                .flatMap(name -> VolumeReference.parse(name).stream())
                                .map(VolumeReference::id),
                        worst.stream().map(Found::id))
                .flatMap(ids -> ids)
                .distinct()
                .toList();
    }

    /** The number of degraded volumes that are not in {@link #byUrgency}. */
    long omitted() {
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
