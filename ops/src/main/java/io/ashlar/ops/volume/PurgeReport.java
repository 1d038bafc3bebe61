package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;
import java.util.List;

/** The output of {@code ashlar volume purge}: each volume as {@code NAME~ID}. */
public record PurgeReport(List<String> purged) implements Report {

    @Override
    public String text() {
        return purged.isEmpty()
                ? "no deleted volume is kept for undelete"
                : "purged " + String.join("\npurged ", purged);
    }
}
