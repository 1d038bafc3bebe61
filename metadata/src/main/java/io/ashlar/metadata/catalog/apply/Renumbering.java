package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.List;

/**
 * Rewrites the ids that an event allocates, so that they are the next free ids at the time when the
 * event is applied.
 *
 * <p>The leader builds the events of concurrent commands from the same tables, and so picks the
 * same new ids for all of them. Without renumbering, only the first of these events could be
 * applied. The ids of objects that already existed when the event was built are not changed.
 */
public final class Renumbering {
    private final Counters planned;
    private final Counters now;

    private Renumbering(Counters planned, Counters now) {
        this.planned = planned;
        this.now = now;
    }

    /** Returns the event as it would have been planned with these counters. */
    public static Event fit(Event event, Counters now) {
        return event.numberedFrom()
                .map(planned -> new Renumbering(planned, now).fit(event))
                .orElse(event);
    }

    private Event fit(Event event) {
        return switch (event) {
            case Event.Delegated e -> e.with(fit(e.change()));
            case Event.Conditional e -> new Event.Conditional(e.expected(), fit(e.change()));
            case Event.VolumeCreated e -> created(e);
            case Event.CreatedFromSource e ->
                    new Event.CreatedFromSource(fit(e.creation()), e.row());
            case Event.CreatedWithSettings e ->
                    new Event.CreatedWithSettings(created(e.creation()), e.settings());
            case Event.VolumeGrown e -> grown(e);
            case Event.MirrorsPlanned e -> planned(e);
            case Event.MovesStarted e ->
                    new Event.MovesStarted(
                            now, e.reason(), e.starts().stream().map(this::start).toList());
            case Event.SnapshotsPlanned e ->
                    new Event.SnapshotsPlanned(e.request(), now, snapshots(e.snapshots()));
            case Event.ScheduleFired e ->
                    new Event.ScheduleFired(
                            e.schedule(), e.moment(), now, snapshots(e.snapshots()));
            case Event.ScheduleSet e ->
                    new Event.ScheduleSet(
                            now, e.schedule().withId(volume(e.schedule().id())), e.atMillis());
            case Event.JobStarted e ->
                    new Event.JobStarted(
                            e.job(),
                            e.epoch(),
                            e.runner(),
                            e.atMillis(),
                            now,
                            snapshots(e.snapshots()));
            default -> throw new IllegalStateException("cannot renumber the ids of event " + event);
        };
    }

    private Event.VolumeCreated created(Event.VolumeCreated e) {
        return new Event.VolumeCreated(
                e.request(),
                now,
                e.volume()
                        .withIds(
                                new VolumeId(volume(e.volume().id().value())),
                                e.volume().extents().stream().map(this::extent).toList()),
                extents(e.extents()),
                locations(e.locations()));
    }

    private Event grown(Event.VolumeGrown e) {
        return new Event.VolumeGrown(
                e.volume(),
                e.expectedBytes(),
                e.sizeBytes(),
                now,
                extents(e.extents()),
                locations(e.locations()));
    }

    private Event planned(Event.MirrorsPlanned e) {
        return new Event.MirrorsPlanned(
                e.extent(),
                e.planVersion(),
                mirrors(e.mirrors()),
                e.retiring(),
                now,
                locations(e.added()));
    }

    private Event.MovesStarted.Start start(Event.MovesStarted.Start start) {
        return new Event.MovesStarted.Start(
                start.planVersion(), start.from(), location(start.added()), start.bytes());
    }

    private List<SnapshotRow> snapshots(List<SnapshotRow> rows) {
        return rows.stream().map(this::snapshot).toList();
    }

    private SnapshotRow snapshot(SnapshotRow row) {
        SnapshotRow moved = row.withId(new SnapshotId(volume(row.id().value())));
        return row.group()
                .map(of ->
                        moved.inGroup(
                                new SnapshotGroup(
                                        new SnapshotId(volume(of.first().value())),
                                        of.size(),
                                        of.stage(),
                                        of.epoch())))
                .orElse(moved);
    }

    /** Renumbers the rows of extents. They are all new, so each is rebuilt in its initial state. */
    private List<ExtentRow> extents(List<ExtentRow> rows) {
        return rows.stream()
                .map(row ->
                        ExtentRow.born(
                                extent(row.id()),
                                new VolumeId(volume(row.volume().value())),
                                row.index(),
                                mirrors(row.mirrors())))
                .toList();
    }

    private List<LocationRow> locations(List<LocationRow> rows) {
        return rows.stream().map(this::location).toList();
    }

    private LocationRow location(LocationRow row) {
        return new LocationRow(
                mirror(row.mirror()), extent(row.extent()), row.server(), row.device());
    }

    private List<MirrorId> mirrors(List<MirrorId> ids) {
        return ids.stream().map(this::mirror).toList();
    }

    /** Snapshots, schedules and jobs also take their ids from the volume counter. */
    private long volume(long id) {
        return moved(id, planned.nextVolume(), now.nextVolume());
    }

    private ExtentId extent(ExtentId id) {
        return new ExtentId(moved(id.value(), planned.nextExtent(), now.nextExtent()));
    }

    private MirrorId mirror(MirrorId id) {
        return new MirrorId(moved(id.value(), planned.nextMirror(), now.nextMirror()));
    }

    private static long moved(long id, long planned, long now) {
        return id < planned ? id : id - planned + now;
    }
}
