package io.ashlar.ops.health;

import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The output of {@code ashlar explain}.
 *
 * @param explanations the most urgent first
 * @param more the number of degraded volumes that are not explained here
 */
public record ExplainReport(List<Explanation> explanations, long more) implements Report {

    @Override
    public String text() {
        if (explanations.isEmpty()) {
            return "the cluster is healthy: all mirrors are in sync and all servers are alive";
        }
        StringJoiner text = new StringJoiner("\n\n");
        explanations.forEach(one -> text.add(text(one)));
        if (more > 0) {
            text.add("%d more volumes are degraded; see 'ashlar volume list'".formatted(more));
        }
        return text.toString();
    }

    private static String text(Explanation one) {
        StringJoiner lines = new StringJoiner("\n");
        lines.add(one.subject() + ": " + word(one));
        for (Finding finding : one.findings()) {
            lines.add("  " + finding.what());
            add(lines, "since", finding.sinceMillis().map(ExplainReport::since).orElse(""));
            add(lines, "why", finding.why());
            add(lines, "now", finding.doing());
            add(lines, "to do", finding.todo());
        }
        if (!one.outlook().isEmpty()) {
            lines.add("  " + one.outlook());
        }
        return lines.toString();
    }

    private static String since(long millis) {
        Duration past = Duration.ofMillis(Math.max(0, System.currentTimeMillis() - millis));
        String ago =
                past.toMinutes() < 2
                        ? past.toSeconds() + " s"
                        : past.toHours() < 2 ? past.toMinutes() + " min" : past.toHours() + " h";
        return Times.local(Instant.ofEpochMilli(millis)) + ", for " + ago;
    }

    private static void add(StringJoiner lines, String label, String text) {
        if (!text.isEmpty()) {
            lines.add("    %-5s  %s".formatted(label, text));
        }
    }

    private static String word(Explanation one) {
        return one.urgency().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
