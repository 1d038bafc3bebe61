package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The backups and NBD exports from which volumes still read. */
public record SourcesReport(List<Source> sources) implements Report {

    /**
     * One source.
     *
     * @param kind "restore" or "import"
     * @param source the backup, or the NBD address
     * @param store the location of a backup's store
     * @param state "waiting", "copying", "failing" or "ended"
     * @param dataBytes the source's data, without its holes
     */
    public record Source(
            String volume,
            String kind,
            String source,
            Optional<String> store,
            String state,
            long dataBytes,
            long copiedBytes,
            int percent,
            Optional<String> runner,
            Optional<String> failure) {

        /** Describes a source. */
        public static Source of(SourceStatus status) {
            SourceRow row = status.row();
            return new Source(
                    status.label(),
                    row.source().kind().word(),
                    row.source().name(),
                    unlessEmpty(row.source().store()),
                    status.state().word(),
                    row.totalBytes(),
                    row.copiedBytes(),
                    row.percent(),
                    unlessEmpty(status.runnerName()),
                    unlessEmpty(row.progress().failure()));
        }

        private static Optional<String> unlessEmpty(String text) {
            return Optional.of(text).filter(_ -> !text.isEmpty());
        }

        private Optional<String> advice() {
            return failure.or(() ->
                            Optional.of("no runner serves it: start 'ashlar runner'")
                                    .filter(_ -> runner.isEmpty()))
                    .map(text -> "%s: %s".formatted(volume, text));
        }
    }

    /** Builds the report, sorted by volume. */
    public static SourcesReport of(List<SourceStatus> sources) {
        return new SourcesReport(
                sources.stream()
                        .map(Source::of)
                        .sorted(Comparator.comparing(Source::volume))
                        .toList());
    }

    @Override
    public String text() {
        if (sources.isEmpty()) {
            return "no volume depends on a backup or an NBD export";
        }
        TextTable table =
                new TextTable("VOLUME", "KIND", "SOURCE", "STATE", "DATA", "COPIED", "RUNNER");
        for (Source one : sources) {
            table.row(
                    one.volume,
                    one.kind,
                    one.source,
                    one.state,
                    new ByteSize(one.dataBytes),
                    one.state.equals("ended") ? "-" : one.percent + "%",
                    one.runner.orElse("-"));
        }
        return table
                + sources.stream()
                        .flatMap(one -> one.advice().stream())
                        .map(line -> "\n" + line)
                        .collect(Collectors.joining());
    }
}
