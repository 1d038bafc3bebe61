package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.ReceiverRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.table.TablesView;
import java.util.UUID;

/** Validates the commands for receivers of notifications, and turns them into log events. */
final class ReceiverPlans {
    private static final int MAX_SETTINGS_LENGTH = 64 << 10;

    private ReceiverPlans() {}

    static Plan add(TablesView tables, Command.AddReceiver c) {
        ReceiverRow row = c.row();
        if (ReceiverRule.find(tables, row.name(), row.id()).isPresent()) {
            return Plan.DONE;
        }
        VolumePlans.checkName("receiver", row.name());
        JobPlans.checkText("the receiver's address", row.target());
        if (row.settings().length() > MAX_SETTINGS_LENGTH) {
            throw Refusal.invalid("the settings of a receiver take at most 64 KiB");
        }
        Refusal.throwIfPresent(
                ErrorCode.CONFLICT, ReceiverRule.obstacleToAdding(tables, row.name()));
        return new Plan.Proposed(new Event.ReceiverAdded(row.with(Delivery.NONE)));
    }

    static Plan remove(TablesView tables, Command.RemoveReceiver c) {
        return ReceiverRule.find(tables, c.name(), c.id()).isEmpty()
                ? Plan.DONE
                : new Plan.Proposed(new Event.ReceiverRemoved(c.name(), c.id()));
    }

    /** A test that is still due makes another one unnecessary, so the command can be repeated. */
    static Plan test(TablesView tables, Command.TestReceiver c) {
        ReceiverRow row = existing(tables, c.name(), c.id());
        return row.testsRequested() > row.delivery().testsDone()
                ? Plan.DONE
                : new Plan.Proposed(new Event.ReceiverTestRequested(c.name(), c.id()));
    }

    static Plan record(TablesView tables, Command.RecordDelivery c) {
        if (c.delivery().announced().size() > Delivery.MAX_ANNOUNCED) {
            throw Refusal.invalid(
                    "a receiver is told of at most " + Delivery.MAX_ANNOUNCED + " problems");
        }
        return existing(tables, c.name(), c.id()).delivery().equals(c.delivery())
                ? Plan.DONE
                : new Plan.Proposed(new Event.DeliveryRecorded(c.name(), c.id(), c.delivery()));
    }

    private static ReceiverRow existing(TablesView tables, String name, UUID id) {
        return ReceiverRule.find(tables, name, id)
                .orElseThrow(() -> Refusal.notFound("receiver '" + name + "' was removed"));
    }
}
