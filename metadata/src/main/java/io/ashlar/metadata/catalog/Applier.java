package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.Outcome.Applied;
import io.ashlar.metadata.catalog.Outcome.Stale;
import io.ashlar.metadata.catalog.apply.ApplyResult;
import io.ashlar.metadata.catalog.apply.EventApplier;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.Tables;

/**
 * Applies events to tables: compares the preconditions, writes the rows. The same on every peer and
 * in every version: no judgement, no clock, no randomness. Anything but an {@link Outcome} (a row
 * that must be there and is not) is a broken invariant, and the caller halts.
 */
public final class Applier {

    private Applier() {}

    /** Applies an event; after {@link Stale} the tables are as before. */
    public static Outcome apply(Tables tables, Event event) {
        return switch (EventApplier.apply(new IndexedTables(tables), event)) {
            case ApplyResult.Applied(Answer answer) -> new Applied(answer);
            case ApplyResult.Stale(String reason) -> new Stale(reason);
        };
    }
}
