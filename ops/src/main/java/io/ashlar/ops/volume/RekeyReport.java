package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;
import java.util.List;

/**
 * The result of rewrapping volume keys.
 *
 * @param masterKey the master key that now wraps them
 * @param volumes the volumes whose keys were rewrapped
 */
public record RekeyReport(String masterKey, List<String> volumes) implements Report {

    @Override
    public String text() {
        return volumes.isEmpty()
                ? "all volume keys are already wrapped by master key " + masterKey
                : "master key %s now wraps the key%s of %s"
                        .formatted(
                                masterKey,
                                volumes.size() == 1 ? "" : "s",
                                String.join(", ", volumes));
    }
}
