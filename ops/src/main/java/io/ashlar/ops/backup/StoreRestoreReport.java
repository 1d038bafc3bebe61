package io.ashlar.ops.backup;

import io.ashlar.ops.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of restoring all volumes of a store.
 *
 * @param restored the backups, as {@code VOLUME@NAME}
 * @param existing the volumes that were left as they are
 * @param failed the errors, by volume
 * @param warnings what the restored volumes lack, for example. Only the JSON form has them, because
 *     the standard error of a failed command then holds nothing but its error
 */
public record StoreRestoreReport(
        List<String> restored,
        List<String> existing,
        Map<String, String> failed,
        List<String> warnings)
        implements Report {
    @Override
    public String text() {
        List<String> lines = new ArrayList<>();
        restored.forEach(backup -> lines.add("restored " + backup));
        existing.forEach(volume -> lines.add("skipped " + volume + ": the volume exists"));
        failed.forEach((volume, error) -> lines.add("failed to restore " + volume + ": " + error));
        if (!restored.isEmpty()) {
            lines.add(
                    "In a new cluster, back up each volume once with 'ashlar backup create', and then set its backup schedule.");
        }
        return String.join("\n", lines);
    }
}
