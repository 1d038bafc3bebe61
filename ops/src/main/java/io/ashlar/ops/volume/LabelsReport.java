package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;
import java.util.Map;
import java.util.stream.Collectors;

/** The labels of a volume or snapshot, sorted by key. */
public record LabelsReport(String name, Map<String, String> labels) implements Report {

    @Override
    public String text() {
        return labels.isEmpty()
                ? (name.contains("@") ? "snapshot " : "volume ") + name + " has no labels"
                : labels.entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining("\n"));
    }
}
