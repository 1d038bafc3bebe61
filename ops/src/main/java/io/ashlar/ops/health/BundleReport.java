package io.ashlar.ops.health;

import io.ashlar.ops.report.Report;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** The result of {@code ashlar support-bundle}. */
public record BundleReport(String file, long bytes, List<Missing> missing) implements Report {

    /** An entry that could not be collected. */
    public record Missing(String name, String reason) {}

    @Override
    public String text() {
        StringBuilder text =
                new StringBuilder("wrote %s (%s KiB)".formatted(file, Math.ceilDiv(bytes, 1024)));
        missing.stream()
                .collect(
                        Collectors.groupingBy(
                                Missing::reason,
                                LinkedHashMap::new,
                                Collectors.mapping(Missing::name, Collectors.joining(", "))))
                .forEach((reason, names) ->
                        text.append("\nwarning: it lacks %s: %s".formatted(names, reason)));
        return text.toString();
    }
}
