package io.ashlar.ops.replication;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.replication.GroupHealth;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.report.Warning;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One replication group, as this cluster sees it. */
public record ReplicationReport(
        String name,
        String id,
        String remote,
        List<String> volumes,
        @JsonPropertyDescription("`primary`, `demoted`, `replica` or `promoting`.") String role,
        @JsonPropertyDescription("The role of the other cluster at the last contact.")
                Optional<String> remoteRole,
        @JsonPropertyDescription(
                        "`ok`, `starting`, `late`, `failing`, `damaged`, `no-primary` or `split-brain`.")
                String state,
        long generation,
        String every,
        int keep,
        @JsonPropertyDescription("The age of the replica's content. Absent before its first point.")
                Optional<Long> lagSeconds,
        Optional<String> failure,
        @JsonPropertyDescription("The data that the running transfer has copied.")
                Optional<Long> doneBytes,
        Optional<Long> totalBytes,
        @JsonPropertyDescription("The data in the last transfer, before compression.")
                long lastBytes,
        long lastMillis,
        List<ReplicaPoint> points,
        @JsonPropertyDescription(
                        "What differs from the primary after a promotion. Lists of groups leave it empty.")
                List<Warning> warnings)
        implements Report {

    /** The name of one snapshot of each volume, and the time of their content. */
    public record ReplicaPoint(String name, @TextForm(time = true) String at) {}

    /** The output of {@code ashlar replication list}. */
    public record Listing(List<ReplicationReport> replications) implements Report {
        public static Listing of(Answer.Replications page) {
            return new Listing(
                    page.groups().stream()
                            .map(view -> ReplicationReport.of(view, page.nowMillis()))
                            .toList());
        }

        @Override
        public String text() {
            TextTable table =
                    new TextTable("GROUP", "ROLE", "REMOTE", "STATE", "LAG", "EVERY", "VOLUMES");
            replications.forEach(row ->
                    table.row(
                            row.name,
                            row.role,
                            row.remote,
                            row.state,
                            row.lagSeconds.map(lag -> lag + " s").orElse(""),
                            row.every,
                            String.join(",", row.volumes)));
            return table
                    + Warning.text(
                            replications.stream().flatMap(row -> row.warnings.stream()).toList());
        }
    }

    /** The part of {@code ashlar status} on replication. */
    public record Summary(int groups, long maxLagSeconds) {
        /** Returns empty if there is no group. */
        public static Optional<Summary> of(Answer.Replications all) {
            return all.groups().stream()
                    .map(view -> view.row().lagMillis(all.nowMillis()))
                    .max(Long::compare)
                    .map(lag -> new Summary(all.groups().size(), lag / 1000));
        }

        public String text() {
            return "\nreplicas  %d %s, at most %d s behind"
                    .formatted(groups, groups == 1 ? "group" : "groups", maxLagSeconds);
        }
    }

    public static ReplicationReport of(ReplicationView view, long nowMillis) {
        ReplicationRow row = view.row();
        ReplicationStatus status = row.status();
        Optional<PointTransfer.Cursor> cursor =
                row.state().transfer().flatMap(PointTransfer::cursor);
        return new ReplicationReport(
                row.name(),
                row.id().toString(),
                row.remote(),
                view.members().stream().map(ReplicationView.Member::name).toList(),
                row.state().role().toString(),
                status.peerRole().map(GroupRole::toString),
                state(row, view.health(), nowMillis),
                row.state().generation(),
                row.settings().every().toString(),
                row.settings().keep(),
                Optional.of(row.lagMillis(nowMillis) / 1000)
                        .filter(_ -> status.syncedMillis() != 0),
                Optional.of(status.failure())
                        .filter(text -> !text.isEmpty())
                        .or(view.health()::defect),
                cursor.map(PointTransfer.Cursor::doneBytes),
                cursor.map(PointTransfer.Cursor::totalBytes),
                status.lastBytes(),
                status.lastMillis(),
                row.state().points().stream()
                        .map(point -> new ReplicaPoint(point.name(), Times.utc(point.atMillis())))
                        .toList(),
                List.of());
    }

    /** Returns a copy with more warnings. */
    public ReplicationReport with(List<Warning> more) {
        List<Warning> all = Stream.concat(warnings.stream(), more.stream()).toList();
        return Copy.of(ReplicationReport.class, this)
                .with(ReplicationReport::warnings, all)
                .build();
    }

    private static String state(ReplicationRow row, GroupHealth health, long nowMillis) {
        if (row.isSplit()) {
            return "split-brain";
        }
        if (!health.lost().isEmpty()) {
            return "damaged";
        }
        if (!row.status().failure().isEmpty() || !health.outage().isEmpty()) {
            return "failing";
        }
        if (row.lacksPrimary()) {
            return "no-primary";
        }
        return row.isLate(nowMillis)
                ? "late"
                : row.status().syncedMillis() == 0 ? "starting" : "ok";
    }

    @Override
    public String text() {
        TextTable table = new TextTable("POINT", "CONTENT OF");
        points.forEach(point -> table.row(point.name, point.at));
        return new Listing(List.of(this)).text()
                + failure.map(text -> "\n\nlast error: " + text).orElse("")
                + doneBytes
                        .map(done ->
                                "\n\ncopied %s of %s"
                                        .formatted(
                                                new ByteSize(done),
                                                new ByteSize(totalBytes.orElse(done))))
                        .orElse("")
                + (points.isEmpty() ? "" : "\n\n" + table);
    }
}
