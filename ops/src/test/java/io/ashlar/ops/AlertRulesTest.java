package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the alerts are complete. {@code PrometheusIT} checks when they fire. */
class AlertRulesTest {
    /** The kinds of problems whose alert uses a more specific metric. */
    private static final Set<ProblemKind> OTHER_METRIC =
            Set.of(
                    ProblemKind.DEGRADED,
                    ProblemKind.UNAVAILABLE,
                    ProblemKind.DEVICE_FULL,
                    ProblemKind.DEVICE_HUNG,
                    ProblemKind.PEER_DOWN,
                    ProblemKind.WRITES_WAIT,
                    ProblemKind.UNREACHABLE,
                    ProblemKind.SLOW_DEVICE,
                    ProblemKind.BACKUP,
                    ProblemKind.DRILL,
                    ProblemKind.NO_RUNNER,
                    ProblemKind.PEERS,
                    ProblemKind.MAINTENANCE_EXPIRED);

    private static String read(String file) throws IOException {
        return Files.readString(Path.of(file));
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void everyKindOfProblemHasAnAlertOrAReasonForNone() throws Exception {
        String rules = read("metrics/alerts.yaml");
        kindsIn(rules).forEach(id -> assertTrue(ProblemKind.withId(id).isPresent(), id));
        // An operator has asked for maintenance mode, and its expiry has an alert.
        for (ProblemKind kind : EnumSet.complementOf(EnumSet.of(ProblemKind.MAINTENANCE))) {
            List<String> rule = find("(?s)alert: " + kind.alert() + "\n(.*?)annotations:", rules);
            assertEquals(1, rule.size(), kind::id);
            assertTrue(
                    OTHER_METRIC.contains(kind) || kindsIn(rule.getFirst()).contains(kind.id()),
                    kind::id);
        }
    }

    private static List<String> kindsIn(String rules) {
        return find(
                "([^|]+)",
                String.join("|", find("ashlar_cluster_problems\\{kind=~?\"([^\"]+)\"", rules)));
    }

    @Test
    void everyAlertOnACounterIncludesWhatANewProcessHasCounted() throws IOException {
        String rules = read("metrics/alerts.yaml").replaceAll("\\s+", " ");
        for (String counter : find("(ashlar_\\w+_total)", rules)) {
            String clause =
                    "(" + counter + ") > \\d+ and on \\(instance\\) instance:ashlar_process_new";
            assertEquals(List.of(counter), find(clause, rules));
        }
    }

    @Test
    void everyAlertHasATestAndIsInTheManual() throws IOException {
        for (String file : List.of("metrics/alerts.test.yaml", "docs/reference/metrics.md")) {
            Set<String> missing = new TreeSet<>(find("alert: (\\w+)", read("metrics/alerts.yaml")));
            missing.removeAll(find("(Ashlar\\w+)", read(file)));
            assertEquals(Set.of(), missing, file);
        }
    }
}
