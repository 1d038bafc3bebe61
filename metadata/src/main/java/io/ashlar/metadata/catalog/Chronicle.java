package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.apply.Renumbering;
import io.ashlar.metadata.catalog.history.DrillClusterEvents;
import io.ashlar.metadata.catalog.history.HostKeyClusterEvents;
import io.ashlar.metadata.catalog.history.JobClusterEvents;
import io.ashlar.metadata.catalog.history.MoveClusterEvents;
import io.ashlar.metadata.catalog.history.OlderClusterEvents;
import io.ashlar.metadata.catalog.history.ReplicationClusterEvents;
import io.ashlar.metadata.catalog.history.RewriteClusterEvents;
import io.ashlar.metadata.catalog.history.SelectorClusterEvents;
import io.ashlar.metadata.catalog.history.TokenClusterEvents;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.event.MemberEvent;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Maintains the cluster's history, which operators see with {@code ashlar events}. It applies each
 * change from the Raft log to the tables, and records what changed as entries of that history
 * (cluster events). The history is a table of bounded size. Every metadata peer must write
 * identical rows to it, whichever version it runs.
 */
public final class Chronicle {

    /** The maximum number of stored cluster events. The oldest are removed first. */
    public static final long MOST_ROWS = 10_000;

    /** The maximum total {@linkplain NewsRow#bytes() size} of the stored cluster events. */
    public static final long MOST_BYTES = 2L << 20;

    private static final Supplier<List<NewsRow>> NOTHING = List::of;

    private final Tables tables;
    private final long atMillis;

    private Chronicle(Tables tables, long atMillis) {
        this.tables = tables;
        this.atMillis = atMillis;
    }

    /** Applies the events of one log entry in order, each as if it had its own entry. */
    public static List<Outcome> apply(Tables tables, List<Stamped> entry) {
        if (entry.size() > 1 && tables.tally().level() < Stamped.BATCHED) {
            tables.putTally(tables.tally().withLevel(Stamped.BATCHED));
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (Stamped stamped : entry) {
            outcomes.add(apply(tables, stamped));
        }
        return outcomes;
    }

    /**
     * Applies an event as {@link Applier} does. An event without a timestamp records no cluster
     * event.
     */
    public static Outcome apply(Tables tables, Stamped stamped) {
        Event event =
                stamped.renumbered()
                        ? Renumbering.fit(stamped.event(), tables.cluster().next())
                        : stamped.event();
        if (stamped.level() > tables.tally().level()) {
            tables.putTally(tables.tally().withLevel(stamped.level()));
        }
        if (stamped.atMillis() == 0) {
            return Applier.apply(tables, event);
        }
        Chronicle chronicle = new Chronicle(tables, stamped.atMillis());
        Supplier<List<NewsRow>> news = chronicle.watch(event);
        Outcome outcome = Applier.apply(tables, event);
        if (outcome instanceof Outcome.Applied) {
            news.get().stream()
                    .filter(row -> !DrillVolume.isName(row.volume()))
                    .forEach(chronicle::write);
        }
        return outcome;
    }

    private void write(NewsRow row) {
        NewsRange range = tables.newsRange();
        NewsRow numbered =
                new NewsRow(
                        range.next(),
                        row.atMillis(),
                        row.kind(),
                        row.volume(),
                        row.server(),
                        row.other(),
                        row.count(),
                        row.text());
        tables.news().put(numbered.number(), numbered);
        long first = range.first();
        long bytes = range.bytes() + numbered.bytes();
        while (numbered.number() - first >= MOST_ROWS || bytes > MOST_BYTES) {
            NewsRow oldest = tables.news().require(first);
            OlderClusterEvents.keepIfImportant(tables, oldest);
            bytes -= oldest.bytes();
            tables.news().remove(first);
            first++;
        }
        tables.putNewsRange(new NewsRange(first, range.next() + 1, bytes));
    }

    /**
     * Reads the state before an event is applied. The returned supplier, called after the event,
     * compares the tables with that state and returns the cluster events to record.
     */
    private Supplier<List<NewsRow>> watch(Event event) {
        return switch (event) {
            case Event.VolumeCreated e ->
                    volume(NewsKind.VOLUME_CREATED, e.volume().name(), e.volume().sizeBytes());
            case Event.VolumeGrown e ->
                    volume(NewsKind.VOLUME_GROWN, name(e.volume()), e.sizeBytes());
            case Event.VolumeDeleted e -> volume(NewsKind.VOLUME_DELETED, name(e.volume()), 0);
            case Event.VolumeSoftDeleted e ->
                    volume(
                            NewsKind.VOLUME_DELETED,
                            e.deletion().name(),
                            Math.max(
                                    e.expiresMillis(),
                                    DeletionRule.find(tables, e.deletion().volume())
                                            .map(DeletedVolume::expiresMillis)
                                            .orElse(0L)));
            case Event.VolumeUndeleted e ->
                    volume(NewsKind.VOLUME_UNDELETED, e.name(), e.volume().value());
            case Event.VolumePurged e -> {
                String name = name(e.volume());
                yield () ->
                        List.of(
                                row(
                                        NewsKind.VOLUME_PURGED,
                                        name,
                                        "",
                                        "",
                                        e.volume().value(),
                                        e.reason()));
            }
            case Event.CreatedWithSettings e -> watch(e.creation());
            case Event.VolumeSettingsChanged e -> {
                VolumeId id = e.policy().volume();
                boolean protect =
                        VolumeSettings.parse(e.next()).isSet(VolumeSetting.DELETE_PROTECTION);
                NewsKind kind = protect ? NewsKind.VOLUME_PROTECTED : NewsKind.VOLUME_UNPROTECTED;
                yield protect == DeletionRule.isProtected(tables, id)
                        ? NOTHING
                        : volume(kind, name(id), 0);
            }
            case Event.SnapshotDeleted e -> snapshot(e);
            case Event.SnapshotGivenUp e -> givenUp(e);
            case Event.SnapshotExpired e -> expired(e);
            case Event.ScheduleFailed e -> failed(e);
            case Event.SelectorSet e -> SelectorClusterEvents.set(e, atMillis);
            case Event.StoreSet e -> storeSet(e.row().name());
            case Event.StoreRemoved e -> store(e.name(), "removed");
            case Event.SelectorRemoved e -> SelectorClusterEvents.removed(tables, e, atMillis);
            case Event.SelectorsApplied e -> SelectorClusterEvents.applied(tables, e, atMillis);
            case Event.ScheduleSet e -> JobClusterEvents.watch(tables, e.schedule().id(), atMillis);

            case Event.JobRemoved e -> JobClusterEvents.watch(tables, e.job(), atMillis);
            case Event.JobNotStarted e -> JobClusterEvents.watch(tables, e.job(), atMillis);
            case Event.JobEnded e -> JobClusterEvents.watch(tables, e.job(), atMillis);
            case Event.RunnerRemoved e -> runnerRemoved(e);

            case Event.DrillEnded e ->
                    DrillClusterEvents.watch(tables, DrillRule.running(tables, e.run()), atMillis);
            case Event.DrillRequested _,
                    Event.DrillStarted _,
                    Event.DrillVolumeCreated _,
                    Event.DrillVolumeDeleted _ ->
                    NOTHING;
            case Event.JobRequested _ -> NOTHING;
            case Event.JobStarted _ -> NOTHING;
            case Event.BackupRecorded _ -> NOTHING;
            case Event.RunnerRegistered _ -> NOTHING;
            case Event.LeaseGranted e -> granted(e);
            case Event.MembersChanged e -> members(e);
            case Event.MirrorsRolledBack e -> rolledBack(e);
            case Event.Overridden e -> overridden(e);
            case Event.ServerRegistered e -> registered(e);
            case Event.ServerExpired e -> server(NewsKind.SERVER_GONE, e.server());
            case Event.ServerReturned e -> server(NewsKind.SERVER_RETURNED, e.server());
            case Event.ServerDraining e ->
                    tables.servers()
                                    .get(e.server())
                                    .filter(row -> row.draining() == e.draining())
                                    .isPresent()
                            ? NOTHING
                            : server(
                                    e.draining()
                                            ? NewsKind.SERVER_DRAINING
                                            : NewsKind.SERVER_UNDRAINED,
                                    e.server());
            case Event.MaintenanceChanged e -> maintenance(e);
            case Event.ServerRemoved e -> server(NewsKind.SERVER_REMOVED, e.server());
            case Event.DeviceSlowChanged e -> slow(e);
            case Event.DeviceReported e -> devices(e.server());
            case Event.DeviceRemoved e -> devices(e.server());
            case Event.SettingsChanged _, Event.BalancerSwitched _, Event.DeletionConfigured _ ->
                    () -> List.of(row(NewsKind.SETTINGS_CHANGED, "", "", "", 0, ""));
            case Event.ClusterFormed _, Event.VersionRaised _ -> NOTHING;
            case Event.LeaseReleased _ -> NOTHING;
            case Event.FlushesRecorded _, Event.IdleExtentsRecorded _ -> NOTHING;
            case Event.MirrorsPlanned e -> MoveClusterEvents.ended(tables, e, atMillis);
            case Event.MovesStarted _ -> NOTHING;
            case Event.DeviceDraining e -> MoveClusterEvents.draining(tables, e, atMillis);
            case Event.SnapshotsPlanned _ -> NOTHING;
            case Event.SnapshotTaken _ -> NOTHING;
            case Event.SnapshotAdvanced _ -> NOTHING;

            case Event.ScheduleRemoved _ -> NOTHING;
            case Event.ScheduleFired _ -> NOTHING;
            case Event.CreatedFromSource e -> watch(e.creation());
            case Event.SourceChanged _ -> NOTHING;
            case Event.OriginLeft e -> sourceEnded(e.volume(), "copied");
            case Event.SourceAbandoned e -> sourceEnded(e.volume(), "abandoned");
            case Event.FlattenRequested _ -> NOTHING;
            case Event.VolumeTrimmed _ -> NOTHING;
            case Event.VolumePublished _ -> NOTHING;
            case Event.SnapshotPublished _ -> NOTHING;
            case Event.NvmeAdvertised _ -> NOTHING;
            case Event.VolumeConfigured _ -> NOTHING;
            case Event.VolumeRenamed e ->
                    e.from().equals(e.to())
                            ? NOTHING
                            : () ->
                                    List.of(
                                            row(
                                                    NewsKind.VOLUME_RENAMED,
                                                    e.to(),
                                                    "",
                                                    "",
                                                    0,
                                                    e.from()));
            case Event.ReplicaRenamed e ->
                    e.from().equals(e.to())
                            ? NOTHING
                            : () ->
                                    List.of(
                                            row(
                                                    NewsKind.VOLUME_RENAMED,
                                                    e.to(),
                                                    "",
                                                    "",
                                                    0,
                                                    e.from()));
            case Event.VolumeLabelled _, Event.SnapshotLabelled _ -> NOTHING;
            case Event.PointsDropped(Event.ReplicationChanged change, String text) ->
                    () ->
                            List.of(
                                    row(
                                            NewsKind.REPLICATION_CHANGED,
                                            name(change.row().volumes().getFirst()),
                                            "",
                                            change.row().name(),
                                            0,
                                            text));
            case Event.ReplicationChanged e ->
                    ReplicationClusterEvents.watch(tables, e.row().name(), atMillis);
            case Event.ReplicationRevised e ->
                    ReplicationClusterEvents.watch(tables, e.row().name(), atMillis);
            case Event.ReplicationDeleted e ->
                    ReplicationClusterEvents.watch(tables, e.name(), atMillis);
            case Event.RemoteChanged _,
                    Event.IdleRecorded _,
                    Event.IdentityAdopted _,
                    Event.PeerSettingsRecorded _ ->
                    NOTHING;
            case Event.TokenCreated e -> TokenClusterEvents.created(e, atMillis);
            case Event.MachinesChanged e -> machinesChanged(e.text(), atMillis);
            case Event.JoinTokensChanged e -> machinesChanged(e.text(), atMillis);
            case Event.HostKeyChanged e -> () -> List.of(HostKeyClusterEvents.changed(e, atMillis));
            case Event.TokenRenewed _ -> NOTHING;
            case Event.TokenRevoked e -> TokenClusterEvents.revoked(tables, e, atMillis);
            case Event.Delegated e ->
                    TokenClusterEvents.delegated(tables, e, watch(e.change()), atMillis);
            case Event.Conditional e -> watch(e.change());
            case Event.RequestRecorded _ -> NOTHING;
            case Event.OperationStarted _ -> NOTHING;
            case Event.OperationUpdated _, Event.OperationCancelled _ -> NOTHING;
            case Event.RewriteUpdated e -> RewriteClusterEvents.updated(tables, e, atMillis);
            case Event.RewriteEnded e -> RewriteClusterEvents.ended(tables, e, atMillis);
            case Event.RewriteStarted _, Event.SnapshotHeld _, Event.HoldReleased _ -> NOTHING;
            case Event.CertificatesReported _, Event.JobProtected _, Event.RequestsExpired _ ->
                    NOTHING;
            case Event.DeviceClassSet _ -> NOTHING;
            case Event.ReceiverAdded _,
                    Event.ReceiverRemoved _,
                    Event.ReceiverTestRequested _,
                    Event.DeliveryRecorded _ ->
                    NOTHING;
        };
    }

    private NewsRow row(
            NewsKind kind, String volume, String server, String other, long count, String text) {
        return new NewsRow(0, atMillis, kind, volume, server, other, count, text);
    }

    private Supplier<List<NewsRow>> volume(NewsKind kind, String volume, long count) {
        return () -> List.of(row(kind, volume, "", "", count, ""));
    }

    private Supplier<List<NewsRow>> server(NewsKind kind, ServerId server) {
        return () -> List.of(row(kind, "", server.name(), "", 0, ""));
    }

    private Supplier<List<NewsRow>> storeSet(String name) {
        return store(name, tables.table(Schema.STORES).get(name).isPresent() ? "changed" : "added");
    }

    private Supplier<List<NewsRow>> store(String name, String change) {
        String text = "backup store " + name + " was " + change;
        return () -> List.of(row(NewsKind.STORE_CHANGED, "", "", "", 0, text));
    }

    private Supplier<List<NewsRow>> runnerRemoved(Event.RunnerRemoved e) {
        Supplier<List<NewsRow>> backup =
                tables.runners()
                        .get(e.runner())
                        .map(runner -> JobClusterEvents.watch(tables, runner.job(), atMillis))
                        .orElse(NOTHING);
        Supplier<List<NewsRow>> drill =
                DrillClusterEvents.watch(tables, DrillRule.ofRunner(tables, e.runner()), atMillis);
        return () -> Stream.concat(backup.get().stream(), drill.get().stream()).toList();
    }

    private Supplier<List<NewsRow>> maintenance(Event.MaintenanceChanged e) {
        if (e.next().isEmpty()) {
            return server(NewsKind.MAINTENANCE_EXITED, e.server());
        }
        MaintenanceWindow window = e.next().get();
        NewsKind kind =
                window.expired() ? NewsKind.MAINTENANCE_EXPIRED : NewsKind.MAINTENANCE_ENTERED;
        return () ->
                List.of(
                        row(
                                kind,
                                "",
                                e.server().name(),
                                "",
                                window.expired() ? 0 : window.untilMillis(),
                                ""));
    }

    /** Records the deletion of a snapshot, unless it was only planned and never taken. */
    private Supplier<List<NewsRow>> snapshot(Event.SnapshotDeleted e) {
        List<NewsRow> news =
                Views.snapshot(tables, e.volume(), e.snapshot())
                        .filter(SnapshotRow::taken)
                        .map(snapshot ->
                                row(
                                        NewsKind.SNAPSHOT_DELETED,
                                        name(e.volume()),
                                        "",
                                        "",
                                        0,
                                        snapshot.name()))
                        .stream()
                        .toList();
        return () -> news;
    }

    private Supplier<List<NewsRow>> givenUp(Event.SnapshotGivenUp e) {
        return snapshot(NewsKind.SNAPSHOT_FAILED, e.volume(), e.snapshot(), e.reason());
    }

    /**
     * Records the deletion of a scheduled snapshot only if it was deleted to free space, and not by
     * routine retention.
     */
    private Supplier<List<NewsRow>> expired(Event.SnapshotExpired e) {
        return e.device().isEmpty()
                ? NOTHING
                : snapshot(NewsKind.SNAPSHOT_GAVE_WAY, e.volume(), e.snapshot(), e.device());
    }

    private Supplier<List<NewsRow>> snapshot(
            NewsKind kind, VolumeId volume, SnapshotId id, String text) {
        String name = Views.snapshot(tables, volume, id).map(SnapshotRow::name).orElse("");
        return () -> List.of(row(kind, name(volume), "", name, 0, text));
    }

    /** Records repeated failures with the same reason only once. */
    private Supplier<List<NewsRow>> failed(Event.ScheduleFailed e) {
        return tables.schedules()
                .get(e.schedule())
                .filter(row -> !row.failure().equals(e.reason()))
                .filter(row -> !SelectorRule.isFailureKnown(tables, row.id(), row.volumes()))
                .map(row -> name(row.volumes().getFirst()))
                .<Supplier<List<NewsRow>>>map(volume ->
                        () -> List.of(row(NewsKind.SCHEDULE_FAILED, volume, "", "", 0, e.reason())))
                .orElse(NOTHING);
    }

    private String name(VolumeId volume) {
        return Views.name(tables, volume);
    }

    /** Records nothing if the lease was free, or stays on the same server. */
    private Supplier<List<NewsRow>> granted(Event.LeaseGranted e) {
        Optional<String> before =
                tables.volumes()
                        .get(e.volume())
                        .flatMap(row -> row.lease().holder())
                        .map(Holder::server)
                        .filter(server -> !server.equals(e.holder().server()))
                        .map(ServerId::name);
        if (e.basis() == LeaseBasis.FREE || before.isEmpty()) {
            return NOTHING;
        }
        return () ->
                List.of(
                        row(
                                NewsKind.VOLUME_TAKEN_OVER,
                                name(e.volume()),
                                e.holder().server().name(),
                                before.get(),
                                0,
                                ""));
    }

    private Supplier<List<NewsRow>> overridden(Event.Overridden e) {
        return () ->
                List.of(
                        row(
                                NewsKind.OVERRIDDEN,
                                name(e.volume()),
                                server(e.made().kept().getFirst()),
                                "",
                                0,
                                e.made().operator() + ": " + e.made().reason()));
    }

    private Supplier<List<NewsRow>> slow(Event.DeviceSlowChanged e) {
        return () -> {
            DeviceRow device = tables.devices().require(e.device());
            return List.of(
                    row(
                            e.slow() ? NewsKind.DEVICE_SLOW : NewsKind.DEVICE_NO_LONGER_SLOW,
                            "",
                            device.server().name(),
                            device.path(),
                            0,
                            e.evidence()));
        };
    }

    private Supplier<List<NewsRow>> rolledBack(Event.MirrorsRolledBack e) {
        List<NewsRow> news =
                tables
                        .devices()
                        .get(e.device())
                        .map(device ->
                                row(
                                        NewsKind.DEVICE_ROLLED_BACK,
                                        "",
                                        device.server().name(),
                                        device.path(),
                                        e.mirrors().size(),
                                        ""))
                        .stream()
                        .toList();
        return () -> news;
    }

    private String server(MirrorId mirror) {
        return tables.locations().get(mirror).map(at -> at.server().name()).orElse("");
    }

    private Supplier<List<NewsRow>> members(Event.MembersChanged e) {
        Map<ExtentId, ExtentRow> before = new LinkedHashMap<>();
        for (MemberEvent change : e.changes()) {
            tables.extents()
                    .get(change.extent())
                    .ifPresent(row -> before.putIfAbsent(row.id(), row));
        }
        return () -> changed(before);
    }

    private record Moved(String volume, NewsKind kind, String server) {}

    /** Returns one row for each volume, kind and server, however many extents changed. */
    private List<NewsRow> changed(Map<ExtentId, ExtentRow> before) {
        Map<Moved, Long> moved = new LinkedHashMap<>();
        for (ExtentRow old : before.values()) {
            ExtentRow now = tables.extents().require(old.id());
            if (now.setVersion() == old.setVersion()) {
                continue; // refused, or the set did not change
            }
            String volume = name(old.volume());
            for (MirrorId mirror : old.inSync()) {
                if (!now.inSync().contains(mirror) && !MoveClusterEvents.isStep(old, now, mirror)) {
                    moved.merge(
                            new Moved(volume, NewsKind.MIRROR_LEFT, server(mirror)), 1L, Long::sum);
                }
            }
            for (MirrorId mirror : now.inSync()) {
                if (!old.inSync().contains(mirror) && !MoveClusterEvents.isStep(old, now, mirror)) {
                    moved.merge(
                            new Moved(volume, NewsKind.MIRROR_RETURNED, server(mirror)),
                            1L,
                            Long::sum);
                }
            }
            if (now.lossyActivations() > old.lossyActivations() && now.lossUntold()) {
                moved.merge(new Moved(volume, NewsKind.WRITES_LOST, ""), 1L, Long::sum);
            }
        }
        List<NewsRow> rows = new ArrayList<>();
        moved.forEach((what, extents) ->
                rows.add(row(what.kind, what.volume, what.server, "", extents, "")));
        return rows;
    }

    private Supplier<List<NewsRow>> registered(Event.ServerRegistered e) {
        Optional<ServerRow> before = tables.servers().get(e.server().id());
        if (before.isEmpty()) { // a new server's devices get no separate events
            return server(NewsKind.SERVER_JOINED, e.server().id());
        }
        Supplier<List<NewsRow>> devices = devices(e.server().id());
        return () -> {
            List<NewsRow> rows = new ArrayList<>();
            if (before.get().nonce() != e.server().nonce()) {
                NewsKind kind =
                        before.get().state() == ServerState.ALIVE
                                ? NewsKind.SERVER_RESTARTED
                                : NewsKind.SERVER_RETURNED;
                rows.addAll(server(kind, e.server().id()).get());
            }
            rows.addAll(devices.get());
            return rows;
        };
    }

    /** Finds the devices of a server that were added, were removed or changed state. */
    private Supplier<List<NewsRow>> devices(ServerId server) {
        Map<String, DeviceRow> before = devicesOf(server);
        return () -> {
            List<NewsRow> rows = new ArrayList<>();
            Map<String, DeviceRow> now = devicesOf(server);
            before.forEach((id, row) -> {
                if (!now.containsKey(id)) {
                    rows.add(device(NewsKind.DEVICE_REMOVED, row));
                }
            });
            now.forEach((id, row) -> {
                Optional<DeviceState> old =
                        Optional.ofNullable(before.get(id)).map(DeviceRow::state);
                if (old.isEmpty()) {
                    rows.add(device(NewsKind.DEVICE_ADDED, row));
                } else if (old.get() != row.state()) {
                    rows.add(
                            device(
                                    row.state() == DeviceState.FAILED
                                            ? NewsKind.DEVICE_FAILED
                                            : NewsKind.DEVICE_RETURNED,
                                    row));
                }
            });
            return rows;
        };
    }

    private NewsRow device(NewsKind kind, DeviceRow device) {
        return row(kind, "", device.server().name(), device.path(), 0, "");
    }

    /** Sorts by the id as text, so that the order is the same on every metadata peer. */
    private Map<String, DeviceRow> devicesOf(ServerId server) {
        Map<String, DeviceRow> devices = new TreeMap<>();
        Views.devicesOf(tables, server).forEach(row -> devices.put(row.id().toString(), row));
        return devices;
    }

    private static Supplier<List<NewsRow>> machinesChanged(String text, long atMillis) {
        return () ->
                List.of(new NewsRow(0, atMillis, NewsKind.MACHINES_CHANGED, "", "", "", 0, text));
    }

    private Supplier<List<NewsRow>> sourceEnded(VolumeId volume, String how) {
        List<NewsRow> news =
                SourceRule.of(tables, volume)
                        .map(source ->
                                row(
                                        NewsKind.SOURCE_ENDED,
                                        Views.name(tables, volume),
                                        "",
                                        how,
                                        0,
                                        source.description()))
                        .stream()
                        .toList();
        return () -> news;
    }
}
