package io.ashlar.ops.machine;

import io.ashlar.ops.report.Report;

/**
 * The output of {@code ashlar snapshot mark}. A mark is a token that identifies the last writes
 * that a snapshot includes, so that the changes since the snapshot can be listed even after it is
 * deleted.
 *
 * @param mark the token, which {@code ashlar snapshot diff} accepts in place of the snapshot
 */
public record MarkReport(String mark) implements Report {

    @Override
    public String text() {
        return mark;
    }
}
