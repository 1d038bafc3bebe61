package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.api.Internal;

/**
 * Another report on a volume, with what concerns its deletion.
 *
 * @param recoverable whether it is deleted, and can be undeleted
 */
@Internal
public record DeletionStateReport(
        @JsonUnwrapped Report report, boolean deleteProtection, boolean recoverable)
        implements Report {

    @Override
    public String text() {
        return report.text()
                + (deleteProtection ? "\n\nprotected from deletion" : "")
                + (recoverable ? "\n\ndeleted, and kept for 'ashlar volume undelete'" : "");
    }
}
