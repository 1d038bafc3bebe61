package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.IdentityRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Changes the table of adopted identities together with its index. */
final class IdentityChanges {
    private IdentityChanges() {}

    /** A deleted volume that has the identity may come back, so the two volumes exchange theirs. */
    static Outcome adopted(Tables tables, Event.IdentityAdopted e) {
        Optional<String> obstacle = IdentityRule.obstacle(tables, e.row());
        if (obstacle.isPresent()) {
            return new Outcome.Stale(obstacle.get());
        }
        DiskIdentity former = IdentityRule.of(tables, e.row().volume());
        List<IdentityRow> rows = new ArrayList<>(List.of(e.row()));
        IdentityRule.holder(tables, e.row().identity())
                .ifPresent(deleted -> rows.add(new IdentityRow(deleted.id(), former)));
        rows.forEach(row -> remove(tables, row.volume()));
        for (IdentityRow row : rows) {
            if (!IdentityRule.of(tables, row.volume()).equals(row.identity())) {
                tables.put(Schema.IDENTITIES, row.volume(), row);
                tables.put(Schema.IDENTITY_HOLDERS, row.identity().uuid(), row.volume());
            }
        }
        return Outcome.DONE;
    }

    static void remove(Tables tables, VolumeId volume) {
        IdentityRule.adopted(tables, volume)
                .ifPresent(identity -> {
                    tables.remove(Schema.IDENTITIES, volume);
                    tables.remove(Schema.IDENTITY_HOLDERS, identity.uuid());
                });
    }
}
