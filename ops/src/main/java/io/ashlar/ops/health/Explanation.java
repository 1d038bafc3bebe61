package io.ashlar.ops.health;

import java.util.Comparator;
import java.util.List;

/**
 * The diagnosis of one subject, such as a volume, a server or the metadata group.
 *
 * @param subject the name of the subject, for example {@code volume db}
 * @param urgency the urgency of the worst finding
 * @param findings the problems found, the most urgent first; empty if the subject is healthy
 * @param outlook the effect that one more failure would have
 */
public record Explanation(String subject, Urgency urgency, List<Finding> findings, String outlook) {

    static Explanation of(String subject, List<Finding> findings) {
        return of(subject, findings, "");
    }

    /** Sorts the findings, and takes the urgency from the worst. */
    static Explanation of(String subject, List<Finding> findings, String outlook) {
        List<Finding> sorted =
                findings.stream().sorted(Comparator.comparing(Finding::urgency)).toList();
        Urgency worst = sorted.isEmpty() ? Urgency.HEALTHY : sorted.getFirst().urgency();
        return new Explanation(subject, worst, sorted, outlook);
    }
}
