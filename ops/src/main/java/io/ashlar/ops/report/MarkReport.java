package io.ashlar.ops.report;

/**
 * A snapshot's mark, against which changes can be computed after the snapshot is deleted.
 *
 * @param mark an argument for {@code ashlar snapshot diff}
 */
public record MarkReport(String mark) implements Report {

    @Override
    public String text() {
        return mark;
    }
}
