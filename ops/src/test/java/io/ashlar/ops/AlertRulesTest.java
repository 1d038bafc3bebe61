package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.ProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the alerts are complete. {@code PrometheusIT} checks when they fire. */
class AlertRulesTest {
    /** The kinds of problems whose alert uses a more specific metric. */
    private static final Map<ProblemKind, String> OTHER_METRIC =
            Map.ofEntries(
                    Map.entry(ProblemKind.DEGRADED, "AshlarVolumeDegraded"),
                    Map.entry(ProblemKind.UNAVAILABLE, "AshlarVolumeUnavailable"),
                    Map.entry(ProblemKind.DEVICE_FULL, "AshlarDeviceFull"),
                    Map.entry(ProblemKind.DEVICE_HUNG, "AshlarDeviceHangs"),
                    Map.entry(ProblemKind.PEER_DOWN, "AshlarMetadataPeerDown"),
                    Map.entry(ProblemKind.WRITES_WAIT, "AshlarWritesWait"),
                    Map.entry(ProblemKind.UNREACHABLE, "AshlarPeerUnreachable"),
                    Map.entry(ProblemKind.SLOW_DEVICE, "AshlarDeviceSlow"),
                    Map.entry(ProblemKind.BACKUP, "AshlarBackupFailing"),
                    Map.entry(ProblemKind.DRILL, "AshlarRestoreDrillFailing"),
                    Map.entry(ProblemKind.NO_RUNNER, "AshlarNoRunner"),
                    Map.entry(ProblemKind.PEERS, "AshlarMetadataPeerDown"),
                    Map.entry(ProblemKind.MAINTENANCE_EXPIRED, "AshlarMaintenanceExpired"));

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
        String conditions = String.join("\n", find("(?s)alert: (.*?)annotations:", rules));
        // An operator has asked for maintenance mode, and its expiry has an alert.
        for (ProblemKind kind : EnumSet.complementOf(EnumSet.of(ProblemKind.MAINTENANCE))) {
            if (OTHER_METRIC.containsKey(kind)) {
                assertEquals(
                        1,
                        find("(alert: " + OTHER_METRIC.get(kind) + ")\n", rules).size(),
                        kind::id);
            } else {
                assertTrue(kindsIn(conditions).contains(kind.id()), kind::id);
            }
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
        String tests = read("metrics/alerts.test.yaml") + read("metrics/daily-alerts.test.yaml");
        for (String text : List.of(tests, read("docs/reference/metrics.md"))) {
            Set<String> missing = new TreeSet<>(find("alert: (\\w+)", read("metrics/alerts.yaml")));
            missing.removeAll(find("(Ashlar\\w+)", text));
            assertEquals(Set.of(), missing, text.lines().findFirst().orElseThrow());
        }
    }
}
