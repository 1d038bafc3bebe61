package io.ashlar.ops.health.notify;

import io.ashlar.common.config.Printable;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.report.Warning;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One notification. Its components are the JSON body of a generic webhook.
 *
 * @param status "firing" if a problem has begun, "resolved" if problems have only ended, or "test"
 * @param severity that of the worst problem that has begun, or {@code none}
 * @param title one line
 * @param text the whole message for people
 * @param open all problems that last, including those in {@code began}
 */
record Message(
        String cluster,
        String status,
        String severity,
        String title,
        String text,
        List<Warning> began,
        List<Delivery.Announced> ended,
        List<Warning> open) {

    /** The most lines of each list in the text. */
    private static final int MAX_LINES = 20;

    private static final int MAX_TITLE = 120;

    static Message test(String cluster, String receiver) {
        return plain(
                cluster,
                "test message",
                "Receiver '%s' gets the notifications of this cluster.".formatted(receiver));
    }

    /** The message for a receiver that has failed, if nothing else is left to tell it. */
    static Message reachableAgain(String cluster, String failure) {
        return plain(
                cluster,
                "notifications arrive again",
                "An earlier message did not arrive: " + failure);
    }

    private static Message plain(String cluster, String title, String text) {
        return new Message(
                cluster,
                "test",
                "none",
                title(title),
                text + footer(cluster),
                List.of(),
                List.of(),
                List.of());
    }

    /** Describes a problem that was announced, and whose present state is not known. */
    static Problem unseen(Delivery.Announced problem) {
        return new Problem(problem.kind(), problem.subject(), name(problem));
    }

    /**
     * Describes a change.
     *
     * @param healthy whether the cluster is known to have no problem at all
     */
    static Message of(
            String cluster,
            List<Problem> began,
            List<Delivery.Announced> ended,
            List<Problem> open,
            boolean healthy) {
        String text =
                section("Began", Warning.of(began).stream().map(Warning::line))
                        + section("Ended", ended.stream().map(Message::name))
                        + section(
                                "Still open",
                                Warning.of(open).stream()
                                        .filter(Predicate.not(Warning.of(began)::contains))
                                        .map(Warning::line))
                        + (healthy
                                ? "No problem is left."
                                : "'ashlar explain' shows the causes and what to do.");
        int more = (began.isEmpty() ? ended : began).size() - 1;
        return new Message(
                cluster,
                began.isEmpty() ? "resolved" : "firing",
                began.stream()
                        .map(problem -> Situation.severity(problem.kind()))
                        .min(Comparator.naturalOrder())
                        .map(worst -> worst.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                        .orElse("none"),
                title(
                        (began.isEmpty()
                                        ? "resolved: " + name(ended.getFirst())
                                        : name(Delivery.Announced.of(began.getFirst())))
                                + (more == 0 ? "" : " and " + more + " more")),
                text + footer(cluster),
                Warning.of(began),
                ended,
                Warning.of(open));
    }

    /** Whether clients are affected, or data is at risk. */
    boolean isUrgent() {
        return began.stream()
                .map(problem -> Situation.severity(problem.kind()))
                .anyMatch(one -> one.compareTo(ProblemKind.Severity.AT_RISK) <= 0);
    }

    private static String title(String text) {
        String line = Printable.line(text);
        return "[Ashlar] "
                + (line.codePointCount(0, line.length()) <= MAX_TITLE
                        ? line
                        : line.substring(0, line.offsetByCodePoints(0, MAX_TITLE)) + "...");
    }

    private static String footer(String cluster) {
        return "\n\nCluster " + cluster + "\n";
    }

    private static String name(Delivery.Announced problem) {
        return problem.kind() + (problem.subject().isEmpty() ? "" : " (" + problem.subject() + ")");
    }

    private static String section(String heading, Stream<String> lines) {
        List<String> all = lines.toList();
        return all.isEmpty()
                ? ""
                : all.stream()
                                .limit(MAX_LINES)
                                .map(line -> "- " + Printable.line(line) + "\n")
                                .collect(Collectors.joining("", heading + ":\n", ""))
                        + (all.size() > MAX_LINES
                                ? "- and " + (all.size() - MAX_LINES) + " more\n"
                                : "")
                        + "\n";
    }
}
