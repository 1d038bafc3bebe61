package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.rules.StoreRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/** Applies the events of registered backup stores. */
final class StoreChanges {
    private StoreChanges() {}

    static Outcome set(Tables tables, Event.StoreSet e) {
        Optional<String> obstacle = StoreRule.obstacleToSetting(tables, e.row());
        if (obstacle.isPresent()) {
            return new Outcome.Stale(obstacle.get());
        }
        tables.put(Schema.STORES, e.row().name(), e.row());
        return Outcome.DONE;
    }

    static Outcome removed(Tables tables, Event.StoreRemoved e) {
        if (tables.table(Schema.STORES)
                .get(e.name())
                .filter(row ->
                        row.keyId().equals(e.keyId())
                                && StoreRule.obstacleToRemoval(tables, row).isEmpty())
                .isEmpty()) {
            return new Outcome.Stale("store " + e.name() + " has changed, or is in use");
        }
        tables.remove(Schema.STORES, e.name());
        return Outcome.DONE;
    }

    static Outcome verification(Tables tables, Event.VerificationChanged e) {
        Optional<String> obstacle = StoreRule.obstacleToChange(tables, e.row());
        if (obstacle.isPresent()) {
            return new Outcome.Stale(obstacle.get());
        }
        if (e.removed()) {
            tables.remove(Schema.VERIFICATIONS, e.row().location());
        } else {
            tables.put(Schema.VERIFICATIONS, e.row().location(), e.row());
        }
        return Outcome.DONE;
    }

    /** Ends the claims of a runner on verifications, so that another one can resume them. */
    static void runnerRemoved(Tables tables, long runner) {
        for (VerificationRow row : tables.table(Schema.VERIFICATIONS).rows()) {
            VerificationRow.Claim claim = row.claim();
            if (claim.running() && claim.runner() == runner) {
                VerificationRow released = row.with(claim.ended(claim.atMillis(), claim.failure()));
                tables.put(Schema.VERIFICATIONS, row.location(), released.next(row.store()));
            }
        }
    }
}
