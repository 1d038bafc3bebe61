package io.ashlar.ops.backup;

import io.ashlar.ops.report.Report;
import java.util.List;

/**
 * The result of making the earlier versions in a bucket current.
 *
 * @param backups the number of readable backups that the store had at that time
 * @param recoveredObjects the number of deleted or overwritten objects that were brought back
 * @param laterBackups the backups from after that time, which are now noncurrent versions
 */
public record RewindReport(
        String asOf, int backups, long recoveredObjects, List<String> laterBackups)
        implements Report {

    @Override
    public String text() {
        return "the store is as it was at %s, with %s backups: %s objects were recovered"
                        .formatted(asOf, backups, recoveredObjects)
                + (laterBackups.isEmpty()
                        ? ""
                        : "\nlater backups that were removed: " + String.join(", ", laterBackups));
    }
}
