package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/** Examines the backups and NBD exports from which volumes still read. */
final class ExternalSources {

    private ExternalSources() {}

    /** Ashlar cannot tell which failures a source would survive, so the result has no margin. */
    static Dependency of(TablesView tables, VolumeRow volume) {
        if (SourceRule.isPaused(tables, volume.id())) {
            return Dependency.NONE;
        }
        Optional<SourceRow> row = SourceRule.of(tables, volume.id());
        if (row.isEmpty()) {
            return fault(VolumeFault.Kind.NO_SOURCE, "the tables do not record it");
        }
        String copy = SourceRule.describe(row.get());
        return switch (SourceRule.state(tables, row.get())) {
            case COPYING, ENDED -> fault(VolumeFault.Kind.SOURCE, copy);
            case WAITING -> fault(VolumeFault.Kind.NO_SOURCE, copy + "; no runner serves it");
            case FAILING ->
                    fault(VolumeFault.Kind.NO_SOURCE, copy + "; its runner cannot serve it");
        };
    }

    private static Dependency fault(VolumeFault.Kind kind, String subject) {
        return Dependency.of(VolumeFault.of(kind, List.of(), subject));
    }
}
