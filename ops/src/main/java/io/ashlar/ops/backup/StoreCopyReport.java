package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of copying backups to another store.
 *
 * @param copied the backups that were copied and verified
 * @param present the number of backups that the target had already
 * @param bytes the bytes that were written for the copied backups
 * @param failed the reason for each backup or volume that was not copied
 * @param movedSchedules the number of schedules and selectors that were moved to the target
 */
public record StoreCopyReport(
        List<String> copied,
        int present,
        long bytes,
        Map<String, String> failed,
        int movedSchedules)
        implements Report {

    @Override
    public String text() {
        return "copied and verified %s (%s); the target already had %s"
                        .formatted(Count.of(copied.size(), "backup"), new ByteSize(bytes), present)
                + (movedSchedules == 0
                        ? ""
                        : "\nschedules and selectors moved to the target: " + movedSchedules)
                + failed.entrySet().stream()
                        .map(each ->
                                "\nnot copied: %s: %s".formatted(each.getKey(), each.getValue()))
                        .collect(Collectors.joining());
    }
}
