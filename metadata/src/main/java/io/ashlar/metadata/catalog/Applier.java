package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.Outcome.Applied;
import io.ashlar.metadata.catalog.Outcome.Stale;
import io.ashlar.metadata.catalog.apply.ApplyResult;
import io.ashlar.metadata.catalog.apply.EventApplier;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.Tables;

/**
 * Applies events to the tables: checks their preconditions, writes their rows and updates the
 * indexes.
 *
 * <p>The result is the same on every metadata peer and in every version, so it depends on no
 * policy, clock or randomness. An exception, for example for a missing row, means a broken
 * invariant, and the caller must halt.
 */
public final class Applier {

    private Applier() {}

    /** Applies an event. If the result is {@link Stale}, the tables are unchanged. */
    public static Outcome apply(Tables tables, Event event) {
        return switch (EventApplier.apply(new IndexedTables(tables), event)) {
            case ApplyResult.Applied(Answer answer) -> new Applied(answer);
            case ApplyResult.Stale(String reason) -> new Stale(reason);
        };
    }
}
