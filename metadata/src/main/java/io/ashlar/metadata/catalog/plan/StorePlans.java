package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.StoreRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/** Validates the commands for registered backup stores, and turns them into log events. */
final class StorePlans {
    private static final int MAX_SEALED_LENGTH = 64 << 10;

    private StorePlans() {}

    static Plan set(TablesView tables, Command.SetStore c) {
        StoreRow row =
                tables.version().isAtLeast(ClusterVersion.V0_4_0)
                        ? c.row()
                        : c.row().withSetMillis(0, 0);
        VolumePlans.checkName("store", row.name());
        JobPlans.checkText("the store's location", row.location());
        if (row.sealed().isEmpty()) {
            JobPlans.checkText("the recovery kit's path", row.kitFile());
        } else if (row.sealed().length() > MAX_SEALED_LENGTH) {
            throw Refusal.invalid("the settings of a store take at most 64 KiB");
        }
        Refusal.throwIfPresent(ErrorCode.CONFLICT, StoreRule.obstacleToSetting(tables, row));
        return tables.table(Schema.STORES).get(row.name()).equals(Optional.of(row))
                ? Plan.DONE
                : new Plan.Proposed(new Event.StoreSet(row));
    }

    static Plan remove(TablesView tables, Command.RemoveStore c) {
        Optional<StoreRow> row = tables.table(Schema.STORES).get(c.name());
        if (row.isEmpty()) {
            return Plan.DONE;
        }
        if (!row.get().keyId().equals(c.keyId())) {
            throw Refusal.conflict(
                    "store '%s' has another key, and was not removed".formatted(c.name()));
        }
        Refusal.throwIfPresent(ErrorCode.IN_USE, StoreRule.obstacleToRemoval(tables, row.get()));
        return new Plan.Proposed(new Event.StoreRemoved(c.name(), c.keyId()));
    }

    static Plan verification(TablesView tables, Command.ChangeVerification c) {
        VerificationRow row = c.row();
        if (row.settings().periodSeconds() < 0
                || row.settings().bytesPerSecond() < 0
                || row.damage().size() > VerificationRow.MAX_DAMAGED_VOLUMES) {
            throw Refusal.invalid("the verification has a negative setting, or too many volumes");
        }
        Optional<String> name = StoreRule.at(tables, row.location()).map(StoreRow::name);
        boolean unused = name.isEmpty() && !StoreRule.isScheduled(tables, row.location());
        if (unused && row.version() == 0) {
            throw Refusal.notFound(
                    "%s is not a registered store, and no schedule uses it"
                            .formatted(row.location()));
        }
        VerificationRow next = row.next(name.orElse(""));
        Refusal.throwIfPresent(ErrorCode.CONFLICT, StoreRule.obstacleToChange(tables, next));
        return new Plan.Proposed(new Event.VerificationChanged(next, unused));
    }

    /** Refuses a task that names an unknown store, or that omits the key of a registered one. */
    static void check(TablesView tables, BackupTask task) {
        Optional<StoreRow> row = StoreRule.at(tables, task.store());
        Optional<String> name = StoreReference.name(task.keyFile());
        if (name.isPresent() && !name.equals(row.map(StoreRow::name))) {
            throw Refusal.notFound(
                    "there is no store '%s' at that location: see 'ashlar store list'"
                            .formatted(name.get()));
        }
        if (task.keyFile().isEmpty() && row.isPresent() && row.get().encrypted()) {
            throw Refusal.invalid(
                    "the store is registered with a key: use --store " + row.get().name());
        }
    }
}
