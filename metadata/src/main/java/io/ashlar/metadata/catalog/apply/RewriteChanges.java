package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies the events of rewrites. A rewrite's row, publication and label change together. */
final class RewriteChanges {
    private RewriteChanges() {}

    static Outcome started(Tables tables, Event.RewriteStarted e) {
        Optional<VolumeRow> found =
                tables.volumes()
                        .get(e.row().volume())
                        .filter(row ->
                                row.live()
                                        && row.publications().changes() == e.publicationChanges());
        Optional<RewriteRow> earlier = tables.rewrites().get(e.row().volume());
        if (found.isEmpty()
                || !RewriteRule.hasSource(tables, e.row())
                || earlier.filter(before -> !before.admits(e.row())).isPresent()) {
            return new Stale("volume " + e.row().volume() + " or its snapshot changed");
        }
        VolumeRow volume = found.get();
        RewriteRow row = earlier.map(before -> before.takenOverBy(e.row())).orElse(e.row());
        put(tables, volume, row);
        return new Applied(new Answer.Rewrites(List.of(row), false, row.updatedAtMillis()));
    }

    /** Records a rewrite, and publishes its volume to it alone. */
    static void put(Tables tables, VolumeRow volume, RewriteRow row) {
        Map<String, String> labels = new HashMap<>(volume.labels());
        labels.put(RewriteRow.LABEL, row.source().description());
        Publications exclusive =
                new Publications(volume.publications().changes(), List.of())
                        .with(RewriteRow.NODE, false, false);
        tables.put(Schema.VOLUMES, volume.id(), volume.published(exclusive).withLabels(labels));
        tables.put(Schema.REWRITES, volume.id(), row);
        countChange(tables, volume);
    }

    static Outcome updated(Tables tables, Event.RewriteUpdated e) {
        Optional<RewriteRow> row =
                RewriteRule.current(tables, e.volume(), e.attempt())
                        .filter(before -> before.progress().version() < e.progress().version())
                        .filter(before ->
                                RewriteRule.notReady(tables, before, e.progress()).isEmpty());
        if (row.isEmpty()) {
            return new Stale("the rewrite of volume " + e.volume() + " or its snapshots changed");
        }
        tables.put(Schema.REWRITES, e.volume(), row.get().updated(e.progress(), e.atMillis()));
        return Outcome.DONE;
    }

    static Outcome ended(Tables tables, Event.RewriteEnded e) {
        Optional<RewriteRow> row = RewriteRule.current(tables, e.volume(), e.attempt());
        if (row.isEmpty()) {
            return new Stale("the rewrite of volume " + e.volume() + " changed");
        }
        tables.put(Schema.REQUESTS, e.attempt(), e.volume());
        if (e.end() == RewriteRow.End.FINISHED) {
            tables.put(Schema.REQUESTS, row.get().id(), e.volume());
        }
        remove(tables, tables.volumes().require(e.volume()));
        return Outcome.DONE;
    }

    /** Removes a volume's rewrite, if it has one, and returns the volume's row after that. */
    static VolumeRow remove(Tables tables, VolumeRow volume) {
        if (tables.rewrites().get(volume.id()).isEmpty()) {
            return volume;
        }
        Map<String, String> labels = new HashMap<>(volume.labels());
        labels.remove(RewriteRow.LABEL);
        VolumeRow now = volume.published(volume.publications().empty()).withLabels(labels);
        tables.put(Schema.VOLUMES, volume.id(), now);
        tables.remove(Schema.REWRITES, volume.id());
        countChange(tables, volume);
        return now;
    }

    /**
     * Counts a rewrite's change of the publications, unless the volume has had a real publication.
     */
    static void countChange(Tables tables, VolumeRow before) {
        long changes = before.publications().changes();
        if (tables.table(Schema.REWRITE_CHANGES).get(before.id()).orElse(0L) == changes) {
            tables.put(Schema.REWRITE_CHANGES, before.id(), changes + 1);
        }
    }
}
