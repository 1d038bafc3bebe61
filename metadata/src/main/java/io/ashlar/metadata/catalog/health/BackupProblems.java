package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.stream.Stream;

/** Describes what would prevent a restore after the loss of the cluster. */
public final class BackupProblems {

    private BackupProblems() {}

    /** Returns the problems of the severity {@link ProblemKind.Severity#REMINDER}. */
    public static List<Problem> reminders(TablesView tables, LeaderView leader) {
        // A confirmation cannot be stored before an upgrade is finalized.
        Stream<Problem> kits =
                tables.table(Schema.STORES).rows().stream()
                        .filter(store ->
                                !store.kitConfirmed()
                                        && tables.version().isAtLeast(ClusterVersion.V0_4_0))
                        .map(BackupProblems::unconfirmed);
        return Stream.concat(UnprotectedVolumes.find(tables, leader).stream(), kits).toList();
    }

    private static Problem unconfirmed(StoreRow store) {
        return ProblemKind.KIT_UNCONFIRMED.of(
                store.name(),
                "the recovery kit of store '%s' may be lost with the cluster: copy it elsewhere, then run 'ashlar store confirm %1$s'"
                        .formatted(store.name()));
    }
}
