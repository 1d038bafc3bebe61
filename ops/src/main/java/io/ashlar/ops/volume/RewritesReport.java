package io.ashlar.ops.volume;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** The reverts, restores and imports that have not ended. */
public record RewritesReport(List<Rewrite> rewrites) implements Report {

    /**
     * One rewrite.
     *
     * @param kind "revert", "restore" or "import"
     * @param source the snapshot's name, the backup, or the image's path
     * @param state "running", "undoing" or "interrupted"
     * @param previous the snapshot that keeps the previous content, if there is one
     * @param undoable whether there is a way back
     * @param reserved the bytes of each copy that are reserved and not yet written
     * @param owner the process of the last attempt
     * @param failure the error of the last attempt, if it has reported one
     */
    public record Rewrite(
            String volume,
            String kind,
            String source,
            String state,
            Optional<String> previous,
            boolean undoable,
            long reserved,
            String owner,
            Optional<String> failure) {

        /** Describes a row at this time of the leader's clock. */
        public static Rewrite of(String volume, RewriteRow row, long nowMillis) {
            RewriteProgress progress = row.progress();
            String state =
                    !row.running(nowMillis)
                            ? "interrupted"
                            : progress.phase() == RewriteProgress.Phase.UNDOING
                                    ? "undoing"
                                    : "running";
            return new Rewrite(
                    volume,
                    row.source().kind().word(),
                    row.source().name(),
                    state,
                    Optional.of(row.previous())
                            .filter(_ ->
                                    progress.mixed()
                                            && progress.undo() == RewriteProgress.Undo.SNAPSHOT),
                    !progress.mixed() || progress.undo() != RewriteProgress.Undo.NONE,
                    IntStream.range(0, progress.reserved().size())
                            .mapToLong(extent -> progress.reservation(extent).remainingBytes())
                            .sum(),
                    row.owner(),
                    Optional.of(progress.failure()).filter(text -> !text.isEmpty()));
        }
    }

    /** Builds the report, sorted by volume. */
    public static RewritesReport of(Map<VolumeId, String> names, Answer.Rewrites answer) {
        return new RewritesReport(
                answer.rows().stream()
                        .filter(row -> names.containsKey(row.volume()))
                        .map(row ->
                                Rewrite.of(
                                        Objects.requireNonNull(names.get(row.volume())),
                                        row,
                                        answer.nowMillis()))
                        .sorted(Comparator.comparing(Rewrite::volume))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable(
                        "VOLUME",
                        "KIND",
                        "SOURCE",
                        "STATE",
                        "PREVIOUS CONTENT",
                        "RESERVED",
                        "OWNER");
        StringBuilder failures = new StringBuilder();
        for (Rewrite r : rewrites) {
            table.row(
                    r.volume,
                    r.kind,
                    Utf8.oneLine(r.source, 200),
                    r.state,
                    r.previous.orElse(""),
                    new ByteSize(r.reserved),
                    r.owner);
            r.failure.ifPresent(text -> failures.append("\n%s: %s".formatted(r.volume, text)));
        }
        return table.toString() + failures;
    }
}
