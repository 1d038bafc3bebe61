package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Reservation;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Lookups on rewrites, shared by planning, applying and queries. */
public final class RewriteRule {

    private RewriteRule() {}

    /** Returns a volume's rewrite if this is its current attempt. */
    public static Optional<RewriteRow> current(TablesView tables, VolumeId volume, UUID attempt) {
        return tables.rewrites().get(volume).filter(row -> row.attempt().equals(attempt));
    }

    /**
     * Whether a restore has created all these volumes and has not ended, or one of them still
     * copies an external source. Their schedules wait for it.
     */
    public static boolean areBeingFilled(TablesView tables, List<VolumeId> volumes) {
        if (volumes.stream().anyMatch(id -> SourceRule.of(tables, id).isPresent())) {
            return true;
        }
        return !volumes.isEmpty()
                && volumes.stream()
                        .allMatch(id ->
                                tables.rewrites()
                                        .get(id)
                                        .filter(row ->
                                                row.progress().undo()
                                                        == RewriteProgress.Undo.DELETION)
                                        .isPresent());
    }

    /** Answers a query. */
    public static Answer answer(TablesView tables, Query.ListRewrites q, long nowMillis) {
        return new Answer.Rewrites(
                q.volume()
                        .map(id -> tables.rewrites().get(id).stream().toList())
                        .orElseGet(() ->
                                Stream.concat(
                                                tables.rewrites().rows().stream(),
                                                q.id().stream()
                                                        .flatMap(id -> ofDeletedVolume(tables, id)))
                                        .toList()),
                q.volume().isPresent() && q.id().flatMap(tables.requests()::get).equals(q.volume()),
                nowMillis);
    }

    private static Stream<RewriteRow> ofDeletedVolume(TablesView tables, UUID id) {
        return tables.table(Schema.DELETED_VOLUMES).rows().stream()
                .flatMap(deleted -> deleted.saved().rewrite().stream())
                .filter(row -> row.id().equals(id));
    }

    /**
     * Returns the space that rewrites, external sources and transfers to replicas have reserved,
     * whether they run or are interrupted.
     */
    public static Map<MirrorId, Reservation> reservations(TablesView tables) {
        Map<MirrorId, Reservation> reservations = new HashMap<>();
        for (RewriteRow row : tables.rewrites().rows()) {
            reserve(tables, row.volume(), row.progress()::reservation, reservations);
        }
        for (SourceRow row : SourceRule.active(tables)) {
            reserve(tables, row.volume(), row::reservation, reservations);
        }
        tables.table(Schema.REPLICA_SPACE)
                .scan((extent, row) ->
                        tables.extents()
                                .require(extent)
                                .mirrors()
                                .forEach(mirror ->
                                        reservations.put(
                                                mirror,
                                                new Reservation(
                                                        row.totalBytes(), row.remainingBytes()))));
        return reservations;
    }

    private static void reserve(
            TablesView tables,
            VolumeId volume,
            IntFunction<Reservation> byExtent,
            Map<MirrorId, Reservation> reservations) {
        List<ExtentId> extents = tables.volumes().require(volume).extents();
        for (int index = 0; index < extents.size(); index++) {
            Reservation reservation = byExtent.apply(index);
            if (reservation.totalBytes() > 0) {
                tables.extents()
                        .require(extents.get(index))
                        .mirrors()
                        .forEach(mirror -> reservations.put(mirror, reservation));
            }
        }
    }

    /** Returns what a rewrite has yet to store in each mirror of an extent, including a new one. */
    public static long remainingBytes(TablesView tables, ExtentRow extent) {
        return tables.rewrites()
                .get(extent.volume())
                .map(row -> row.progress().reservation(extent.index()).remainingBytes())
                .or(() ->
                        SourceRule.of(tables, extent.volume())
                                .filter(row -> !SourceRule.isPaused(tables, row.volume()))
                                .map(row -> row.reservation(extent.index()).remainingBytes()))
                .or(() ->
                        tables.table(Schema.REPLICA_SPACE)
                                .get(extent.id())
                                .map(ExtentReservation::remainingBytes))
                .orElse(0L);
    }

    /** Returns the reason why a volume cannot be used, if it has a rewrite. */
    public static Optional<String> busy(TablesView tables, VolumeId volume) {
        return tables.rewrites()
                .get(volume)
                .flatMap(_ -> RewriteRow.refusal(tables.volumes().require(volume)));
    }

    /** Whether a rewrite's source, if that is a snapshot, is taken and not deleted. */
    public static boolean hasSource(TablesView tables, RewriteRow row) {
        return row.source().kind() != RewriteSource.Kind.REVERT
                || Views.namedSnapshots(tables, row.volume()).stream()
                        .anyMatch(snapshot ->
                                snapshot.taken()
                                        && RewriteSource.ofSnapshot(snapshot).equals(row.source()));
    }

    /**
     * Returns the reason why a rewrite cannot take this step, if the step is its first write. A
     * snapshot that was requested earlier must be taken first, or it would get mixed content.
     */
    public static Optional<Answer.Rejected> notReady(
            TablesView tables, RewriteRow row, RewriteProgress next) {
        if (row.progress().mixed() || !next.mixed()) {
            return Optional.empty();
        }
        String volume = Views.name(tables, row.volume());
        List<SnapshotRow> snapshots = Views.namedSnapshots(tables, row.volume());
        if (!snapshots.stream().allMatch(SnapshotRow::taken)) {
            return Optional.of(
                    new Answer.Rejected(
                            ErrorCode.UNAVAILABLE,
                            "a snapshot of volume '%s' is not taken yet".formatted(volume)));
        }
        if (next.undo() == RewriteProgress.Undo.SNAPSHOT
                && snapshots.stream()
                        .noneMatch(snapshot -> snapshot.name().equals(row.previous()))) {
            return Optional.of(
                    new Answer.Rejected(
                            ErrorCode.CONFLICT,
                            "snapshot '%s@%s' was deleted meanwhile"
                                    .formatted(volume, row.previous())));
        }
        return Optional.empty();
    }
}
