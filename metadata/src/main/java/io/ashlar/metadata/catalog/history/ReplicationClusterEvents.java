package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Builds the cluster events of replication groups. Points cause none. */
public final class ReplicationClusterEvents {
    private ReplicationClusterEvents() {}

    /** Reads a group before an event, and returns what compares it afterwards. */
    public static Supplier<List<NewsRow>> watch(TablesView tables, String name) {
        Optional<ReplicationRow> before = tables.table(Schema.REPLICATIONS).get(name);
        return () -> {
            Optional<ReplicationRow> now = tables.table(Schema.REPLICATIONS).get(name);
            String volume =
                    Views.name(tables, now.or(() -> before).orElseThrow().volumes().getFirst());
            return text(now).equals(text(before))
                    ? List.of()
                    : List.of(row(NewsKind.REPLICATION_CHANGED, volume, "", name, 0, text(now)));
        };
    }

    private static String text(Optional<ReplicationRow> group) {
        return group.map(row ->
                        "has the role "
                                + row.state().role()
                                + (row.state().forced() ? ", by force" : "")
                                + (row.additions().isEmpty()
                                        ? ""
                                        : ", with " + row.volumes().size() + " volumes")
                                + (row.isSplit() ? ", and a split brain" : ""))
                .orElse("was deleted");
    }
}
