package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The conditions for changes of registered backup stores. The planner and the applier both check
 * them.
 */
public final class StoreRule {
    private StoreRule() {}

    /** Lists the stores by name, without their secrets. */
    public static Answer.NamedStores list(TablesView tables, long nowMillis) {
        return new Answer.NamedStores(
                tables.table(Schema.STORES).rows().stream().map(StoreRow::withoutSecrets).toList(),
                tables.table(Schema.VERIFICATIONS).rows(),
                nowMillis);
    }

    /** Returns the store that is registered at a location. */
    public static Optional<StoreRow> at(TablesView tables, String location) {
        return tables.table(Schema.STORES).rows().stream()
                .filter(row -> row.location().equals(location))
                .findFirst();
    }

    /** Returns why a store cannot be added or changed. */
    public static Optional<String> obstacleToSetting(TablesView tables, StoreRow row) {
        return row.conflictWith(tables.table(Schema.STORES).rows(), tasks(tables, row.location()));
    }

    /** Returns why a store cannot be removed. */
    public static Optional<String> obstacleToRemoval(TablesView tables, StoreRow row) {
        String reference = StoreReference.toStore(row.name());
        if (tasks(tables, row.location()).anyMatch(task -> task.keyFile().equals(reference))) {
            return Optional.of(
                    "a schedule or selector uses store '%s': see 'ashlar backup schedules'"
                            .formatted(row.name()));
        }
        if (tables.table(Schema.SOURCES).rows().stream()
                .anyMatch(source -> reads(tables, source.source(), reference))) {
            return Optional.of(
                    "an instant restore from store '%s' has not ended: see 'ashlar source list'"
                            .formatted(row.name()));
        }
        return tables.rewrites().rows().stream()
                .filter(rewrite -> reads(tables, rewrite.source(), reference))
                .findAny()
                .map(_ ->
                        "a restore from store '%s' has not ended: see 'ashlar rewrite list'"
                                .formatted(row.name()));
    }

    /** All peers must decide alike, and those of 0.3.0 do not recognize a reference with a time. */
    private static boolean reads(TablesView tables, RewriteSource source, String reference) {
        return reference.equals(
                tables.version().isAtLeast(ClusterVersion.V0_4_0)
                        ? StoreReference.withoutTime(source.keyFile())
                        : source.keyFile());
    }

    /** Returns why this cannot be the next row of a store's verification. */
    public static Optional<String> obstacleToChange(TablesView tables, VerificationRow next) {
        long stored =
                tables.table(Schema.VERIFICATIONS)
                        .get(next.location())
                        .map(VerificationRow::version)
                        .orElse(0L);
        if (next.version() != stored + 1) {
            return Optional.of("the verification of " + next.location() + " has changed");
        }
        return next.claim().running() && tables.runners().get(next.claim().runner()).isEmpty()
                ? Optional.of("the runner has no session")
                : Optional.empty();
    }

    /** Whether a schedule sends backups to a location. */
    public static boolean isScheduled(TablesView tables, String location) {
        return tables.jobs().rows().stream().anyMatch(job -> job.task().store().equals(location));
    }

    private static Stream<BackupTask> tasks(TablesView tables, String location) {
        return Stream.concat(
                        tables.jobs().rows().stream().map(JobRow::task),
                        tables.table(Schema.SELECTORS).rows().stream()
                                .flatMap(row -> row.settings().backup().stream()))
                .filter(task -> task.store().equals(location));
    }

    /** Whether the backups of a task are encrypted. */
    public static boolean encrypts(TablesView tables, BackupTask task) {
        return StoreReference.name(task.keyFile())
                .flatMap(tables.table(Schema.STORES)::get)
                .map(StoreRow::encrypted)
                .orElse(!task.keyFile().isEmpty());
    }
}
