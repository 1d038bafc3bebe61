package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;

/**
 * The result of reverting a volume to a snapshot.
 *
 * @param snapshot the snapshot, as {@code VOLUME@NAME}
 * @param bytes the number of bytes that had changed since the snapshot
 * @param before the snapshot that preserves the content before the revert; empty if it was deleted
 */
public record RevertReport(String snapshot, long bytes, String before) implements Report {

    @Override
    public String text() {
        return "reverted to %s: %,d bytes had changed%s"
                .formatted(
                        snapshot,
                        bytes,
                        before.isEmpty() ? "" : "; the previous content is in " + before);
    }
}
