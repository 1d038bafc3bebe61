package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.UUID;

/** Looks up the receivers of notifications, for the planner, the applier and queries. */
public final class ReceiverRule {

    private ReceiverRule() {}

    /** Lists the receivers by name, without their secrets. */
    public static Answer.Receivers list(TablesView tables) {
        return new Answer.Receivers(
                tables.table(Schema.RECEIVERS).rows().stream()
                        .map(ReceiverRow::withoutSecrets)
                        .toList());
    }

    /** Returns the receiver with this name and id. */
    public static Optional<ReceiverRow> find(TablesView tables, String name, UUID id) {
        return tables.table(Schema.RECEIVERS).get(name).filter(row -> row.id().equals(id));
    }

    /** Returns why no receiver can be added under this name. */
    public static Optional<String> obstacleToAdding(TablesView tables, String name) {
        if (tables.table(Schema.RECEIVERS).get(name).isPresent()) {
            return Optional.of(
                    "receiver '%s' exists: choose another name, or run 'ashlar notify remove %s'"
                            .formatted(name, name));
        }
        return tables.table(Schema.RECEIVERS).rows().size() < ReceiverRow.MAX_RECEIVERS
                ? Optional.empty()
                : Optional.of("a cluster has at most " + ReceiverRow.MAX_RECEIVERS + " receivers");
    }
}
