package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Utf8;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps the problems that the CSI driver has found in Kubernetes, in the leader's memory.
 * Thread-safe. Times are nanoseconds of a monotonic clock.
 */
public final class KubernetesProblems {

    /** A report that is not repeated is forgotten after this time. */
    private static final long KEEP_NANOS = Duration.ofMinutes(1).toNanos();

    private static final int MAX_TEXT = 1000;
    private static final List<ProblemKind> KINDS =
            List.of(ProblemKind.NODE_LOST, ProblemKind.SHARE_DOWN);

    private record Heard(long at, List<Problem> problems) {}

    private final Map<Long, Heard> reporters = new LinkedHashMap<>();

    public synchronized void heard(Query.ReportProblems report, long now) {
        reporters.put(report.reporter(), new Heard(now, report.problems()));
    }

    public synchronized List<Problem> current(long now) {
        reporters.values().removeIf(heard -> now - heard.at() > KEEP_NANOS);
        return KINDS.stream().flatMap(this::ofKind).toList();
    }

    /** The replicas of a Deployment report the same subjects. */
    private Stream<Problem> ofKind(ProblemKind kind) {
        Map<String, String> messages = new TreeMap<>();
        reporters.values().stream()
                .flatMap(heard -> heard.problems().stream())
                .filter(problem -> problem.is(kind))
                .forEach(problem -> messages.put(problem.subject(), problem.message()));
        return messages.entrySet().stream()
                .limit(ProblemKind.MAX_LISTED)
                .map(each ->
                        kind.of(
                                Utf8.oneLine(each.getKey(), MAX_TEXT),
                                Utf8.oneLine(each.getValue(), MAX_TEXT)));
    }
}
