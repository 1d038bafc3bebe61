package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;

/** Applies the events of external sources. */
final class SourceChanges {
    private SourceChanges() {}

    /** Gives a volume its source, if {@code creation} has just created it. */
    static Outcome created(Tables tables, SourceRow row, Outcome creation) {
        if (!(creation instanceof Applied(Answer.Volume(VolumeView view)))) {
            return creation;
        }
        VolumeId id = view.volume().id();
        tables.put(Schema.VOLUMES, id, view.volume().withOrigin(Optional.of(Origin.external(id))));
        tables.put(Schema.SOURCES, id, row.of(id));
        return new Applied(new Answer.Volume(Views.ofNew(tables, id)));
    }

    /**
     * Records the backup of a purged volume's unfinished restore as a source that has ended, so
     * that a runner releases its hold. Peers of release 0.3.0 would not write that row.
     */
    static void leaveHoldToRunner(Tables tables, RewriteRow restore) {
        if (restore.source().kind() == RewriteSource.Kind.RESTORE
                && tables.version().isAtLeast(ClusterVersion.V0_4_0)) {
            SourceRow row =
                    new SourceRow(
                            restore.volume(),
                            restore.id(),
                            restore.source(),
                            List.of(),
                            List.of(),
                            Optional.empty(),
                            SourceProgress.initial(List.of()),
                            0);
            tables.put(Schema.SOURCES, row.volume(), row);
        }
    }

    static Outcome changed(Tables tables, Event.SourceChanged e) {
        Table<VolumeId, SourceRow> sources = tables.table(Schema.SOURCES);
        if (sources.get(e.volume()).filter(row -> row.version() == e.version()).isEmpty()) {
            return new Stale("the source of volume " + e.volume() + " has changed");
        }
        e.next()
                .ifPresentOrElse(
                        next -> sources.put(e.volume(), next), () -> sources.remove(e.volume()));
        return Outcome.DONE;
    }

    /** The coordinator learns of this as of a change of size, and starts a new epoch. */
    static Outcome abandoned(Tables tables, Event.SourceAbandoned e) {
        Optional<VolumeRow> volume = tables.volumes().get(e.volume()).filter(VolumeRow::hasSource);
        if (volume.isEmpty()) {
            return new Stale("volume " + e.volume() + " is gone or has no source");
        }
        tables.put(
                Schema.VOLUMES, e.volume(), volume.get().withOrigin(Optional.empty()).asOutgrown());
        return Outcome.DONE;
    }
}
