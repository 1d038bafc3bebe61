package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.rules.ReceiverRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Applies the events of receivers of notifications. */
final class ReceiverChanges {
    private ReceiverChanges() {}

    static Outcome added(Tables tables, Event.ReceiverAdded e) {
        Optional<String> obstacle = ReceiverRule.obstacleToAdding(tables, e.row().name());
        if (obstacle.isPresent()) {
            return new Outcome.Stale(obstacle.get());
        }
        tables.put(Schema.RECEIVERS, e.row().name(), e.row());
        return Outcome.DONE;
    }

    static Outcome removed(Tables tables, Event.ReceiverRemoved e) {
        return change(tables, e.name(), e.id(), _ -> tables.remove(Schema.RECEIVERS, e.name()));
    }

    static Outcome testRequested(Tables tables, Event.ReceiverTestRequested e) {
        return change(
                tables,
                e.name(),
                e.id(),
                row -> tables.put(Schema.RECEIVERS, e.name(), row.withTestRequested()));
    }

    static Outcome delivered(Tables tables, Event.DeliveryRecorded e) {
        return change(
                tables,
                e.name(),
                e.id(),
                row -> tables.put(Schema.RECEIVERS, e.name(), row.with(e.delivery())));
    }

    private static Outcome change(
            Tables tables, String name, UUID id, Consumer<ReceiverRow> write) {
        return Outcome.change(
                ReceiverRule.find(tables, name, id), "receiver " + name + " was removed", write);
    }
}
