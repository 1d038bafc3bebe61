package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.Problem;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the alerts are complete. {@code PrometheusIT} checks when they fire. */
class AlertRulesTest {
    /** The kinds of problems whose alert uses a more specific metric. */
    private static final Map<String, String> OTHER_METRIC =
            Map.ofEntries(
                    Map.entry(Problem.DEGRADED, "AshlarVolumeDegraded"),
                    Map.entry(Problem.UNAVAILABLE, "AshlarVolumeUnavailable"),
                    Map.entry(Problem.DEVICE_FULL, "AshlarDeviceFull"),
                    Map.entry(Problem.DEVICE_HUNG, "AshlarDeviceHangs"),
                    Map.entry(Problem.PEER_DOWN, "AshlarMetadataPeerDown"),
                    Map.entry(Problem.WRITES_WAIT, "AshlarWritesWait"),
                    Map.entry(Problem.UNREACHABLE, "AshlarPeerUnreachable"),
                    Map.entry(Problem.SLOW_DEVICE, "AshlarDeviceSlow"),
                    Map.entry(Problem.BACKUP, "AshlarBackupFailing"),
                    Map.entry(Problem.DRILL, "AshlarRestoreDrillFailing"),
                    Map.entry(Problem.NO_RUNNER, "AshlarNoRunner"),
                    Map.entry(Problem.PEERS, "AshlarMetadataPeerDown"),
                    Map.entry(Problem.MAINTENANCE_EXPIRED, "AshlarMaintenanceExpired"));

    /** The kinds of problems without an alert, and the reasons. */
    private static final Map<String, String> NO_ALERT =
            Map.of(
                    Problem.MAINTENANCE,
                    "an operator has asked for it, and its expiry has an alert");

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
        Set<String> covered = new TreeSet<>(NO_ALERT.keySet());
        for (String kinds : find("ashlar_cluster_problems\\{kind=~?\"([^\"]+)\"", rules)) {
            covered.addAll(find("([^|]+)", kinds));
        }
        OTHER_METRIC.forEach((kind, alert) -> {
            if (rules.contains("alert: " + alert + "\n")) {
                covered.add(kind);
            }
        });
        Set<String> kinds = new TreeSet<>();
        for (Field field : Problem.class.getFields()) {
            if (field.get(null) instanceof String kind) {
                kinds.add(kind);
            }
        }
        assertEquals(kinds, covered);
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
