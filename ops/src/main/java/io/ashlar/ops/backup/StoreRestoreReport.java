package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of restoring a cluster from a store.
 *
 * @param plan only the JSON form has it, because its text is printed before the restore
 * @param restored the backups, as {@code VOLUME@NAME}
 * @param existing the volumes that were left as they are
 * @param failed the errors, by the name of a volume or the description of something else
 * @param refusal why nothing was begun, or empty
 * @param warnings what the restored volumes lack, for example. Only the JSON form has them, because
 *     the standard error of a failed command then holds nothing but its error
 */
public record StoreRestoreReport(
        RestorePlanReport plan,
        List<String> restored,
        List<String> existing,
        Map<String, String> failed,
        String refusal,
        List<String> warnings)
        implements Report {

    @Override
    public String text() {
        List<String> lines = new ArrayList<>();
        restored.forEach(backup -> lines.add("restored " + backup));
        existing.forEach(volume -> lines.add("skipped " + volume + ": the volume exists"));
        failed.forEach(
                (subject, error) -> lines.add("failed to restore " + subject + ": " + error));
        return lines.isEmpty() ? "no volume was restored" : String.join("\n", lines);
    }

    /** Fails if anything that the plan expects is missing. */
    public void requireComplete() {
        if (!refusal.isEmpty()) {
            List<String> all =
                    Stream.concat(
                                    plan.volumes().stream()
                                            .map(RestorePlanReport.PlannedVolume::name),
                                    existing.stream())
                            .toList();
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    all.isEmpty()
                            ? refusal
                            : "not restored: " + Count.names(all, "volume") + "; " + refusal);
        }
        if (!failed.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IO, "not restored: " + String.join(", ", failed.keySet()));
        }
    }
}
