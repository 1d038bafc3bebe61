package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates the commands of external sources, and turns them into log events. */
final class SourcePlans {
    private SourcePlans() {}

    /** Adds the source to the planned creation of its volume. */
    static Plan create(TablesView tables, LeaderView leader, Command.CreateFromSource c) {
        if (!(c.creation() instanceof Command.CreateVolume volume)) {
            throw Refusal.invalid("only a new, empty volume can have an external source");
        }
        Plan creation = VolumePlans.create(tables, leader, volume);
        if (!(creation instanceof Proposed(Event event))) {
            return creation;
        }
        if (!(event.unwrapped() instanceof Event.VolumeCreated created)
                || c.source().kind() == RewriteSource.Kind.REVERT
                || c.source().bytes() > created.volume().sizeBytes()
                || c.dataBytes().size() > created.extents().size()
                || c.storedBytes().size() != c.dataBytes().size()
                || Stream.concat(c.dataBytes().stream(), c.storedBytes().stream())
                        .anyMatch(bytes -> bytes < 0)) {
            throw Refusal.invalid("the source does not fit the volume that is to be created");
        }
        check(c.progress());
        leader.requireReports(tables);
        if (tables.runners().rows().isEmpty()) {
            throw Refusal.conflict(
                    "no runner is registered, so nothing could read the source: start 'ashlar runner'");
        }
        if (tables.table(Schema.SOURCES).rows().size() >= SourceRow.MAX_SOURCES) {
            throw Refusal.conflict(
                    "a cluster has at most %s instant restores and live imports at a time"
                            .formatted(SourceRow.MAX_SOURCES));
        }
        SourceRow row =
                new SourceRow(
                        created.volume().id(),
                        c.id(),
                        c.source(),
                        c.dataBytes(),
                        c.storedBytes(),
                        Optional.empty(),
                        c.progress(),
                        0);
        checkSpace(tables, leader, created, row);
        return new Proposed(new Event.CreatedFromSource(event, row));
    }

    private static void checkSpace(
            TablesView tables, LeaderView leader, Event.VolumeCreated created, SourceRow row) {
        Map<ExtentId, Long> byExtent =
                created.extents().stream()
                        .collect(
                                Collectors.toMap(
                                        ExtentRow::id,
                                        extent ->
                                                row.reservation(extent.index()).remainingBytes()));
        Map<DeviceId, Long> needs = new LinkedHashMap<>();
        created.locations()
                .forEach(at ->
                        needs.merge(
                                at.device(), byExtent.getOrDefault(at.extent(), 0L), Long::sum));
        Optional<String> shortage = SpaceRule.of(tables, leader).shortage(needs);
        if (shortage.isPresent()) {
            throw new Refusal(
                    ErrorCode.NO_SPACE,
                    "there is no room for the data of volume '%s': %s"
                            .formatted(created.volume().name(), shortage.get()));
        }
    }

    private static void check(SourceProgress progress) {
        if (progress.samples().size() > SourceProgress.MAX_SAMPLES
                || progress.fetchedBytes().size() > VolumePlans.MAX_EXTENTS) {
            throw Refusal.invalid("the report on a source is too long");
        }
    }

    static Plan claim(TablesView tables, Command.ClaimSource c) {
        SourceRow row = existing(tables, c.volume());
        if (row.claim().equals(Optional.of(c.claim()))) {
            return Plan.DONE;
        }
        if (row.version() != c.version() || tables.runners().get(c.claim().runner()).isEmpty()) {
            throw Refusal.conflict("the source has changed, or the runner has no session");
        }
        return change(row, row.claimedBy(c.claim()));
    }

    static Plan report(TablesView tables, Command.ReportSource c) {
        SourceRow row = existing(tables, c.volume());
        if (!row.claim().equals(Optional.of(c.claim()))) {
            throw Refusal.conflict("another runner has claimed the source");
        }
        check(c.progress());
        return row.progress().equals(c.progress())
                ? Plan.DONE
                : change(row, row.with(c.progress()));
    }

    static Plan change(TablesView tables, Command.ChangeSource c) {
        SourceRow row = existing(tables, c.volume());
        RewriteSource before = row.source();
        boolean sameContent =
                before.kind() == RewriteSource.Kind.IMPORT
                        ? c.source().kind() == before.kind() && c.source().bytes() == before.bytes()
                        : c.source().sameContent(before);
        if (!sameContent) {
            throw Refusal.invalid(
                    "the new source of volume '%s' has other content"
                            .formatted(Views.name(tables, c.volume())));
        }
        return before.equals(c.source()) ? Plan.DONE : change(row, row.with(c.source()));
    }

    private static Plan change(SourceRow row, SourceRow next) {
        return new Proposed(
                new Event.SourceChanged(row.volume(), row.version(), Optional.of(next)));
    }

    static Plan abandon(TablesView tables, Command.AbandonSource c) {
        return SourceRule.of(tables, c.volume()).isPresent()
                ? new Proposed(new Event.SourceAbandoned(c.volume()))
                : Plan.DONE;
    }

    static Plan remove(TablesView tables, Command.RemoveSource c) {
        Refusal.throwIfPresent(ErrorCode.IN_USE, SourceRule.busy(tables, c.volume()));
        return tables.table(Schema.SOURCES)
                .get(c.volume())
                .<Plan>map(row ->
                        new Proposed(
                                new Event.SourceChanged(
                                        row.volume(), row.version(), Optional.empty())))
                .orElse(Plan.DONE);
    }

    private static SourceRow existing(TablesView tables, VolumeId volume) {
        return tables.table(Schema.SOURCES)
                .get(volume)
                .orElseThrow(
                        () -> Refusal.notFound("volume " + volume + " has no external source"));
    }
}
