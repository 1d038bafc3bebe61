package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.history.ClusterEvents.known;
import static io.ashlar.metadata.catalog.history.ClusterEvents.ofDevice;
import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.apply.Renumbering;
import io.ashlar.metadata.catalog.audit.AuditLog;
import io.ashlar.metadata.catalog.history.ClusterEvents;
import io.ashlar.metadata.catalog.history.JobClusterEvents;
import io.ashlar.metadata.catalog.history.MoveClusterEvents;
import io.ashlar.metadata.catalog.history.OlderClusterEvents;
import io.ashlar.metadata.catalog.history.ReplicationClusterEvents;
import io.ashlar.metadata.catalog.history.RewriteClusterEvents;
import io.ashlar.metadata.catalog.history.SecretTimes;
import io.ashlar.metadata.catalog.history.SelectorClusterEvents;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.AuditEntry;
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
import io.ashlar.metadata.model.TokenRow;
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
        Runnable times = SecretTimes.watch(tables, event, stamped.atMillis());
        Outcome outcome = Applier.apply(tables, event);
        if (outcome instanceof Outcome.Applied) {
            times.run();
            stamped.audit().forEach(entry -> AuditLog.append(tables, stamped.atMillis(), entry));
            String actor = stamped.audit().stream().map(AuditEntry::actor).findFirst().orElse("");
            news.get().stream()
                    .filter(row -> !DrillVolume.isName(row.volume()))
                    .forEach(row -> chronicle.write(row, actor));
        }
        return outcome;
    }

    private void write(NewsRow row, String actor) {
        NewsRange range = tables.newsRange();
        NewsRow numbered =
                new NewsRow(
                        range.next(),
                        atMillis,
                        row.kind(),
                        row.volume(),
                        row.server(),
                        row.other(),
                        row.count(),
                        row.text(),
                        actor);
        tables.put(Schema.NEWS, numbered.number(), numbered);
        long first = range.first();
        long bytes = range.bytes() + numbered.bytes();
        while (numbered.number() - first >= MOST_ROWS || bytes > MOST_BYTES) {
            NewsRow oldest = tables.news().require(first);
            OlderClusterEvents.keepIfImportant(tables, oldest);
            bytes -= oldest.bytes();
            tables.remove(Schema.NEWS, first);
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
            case Event.SnapshotGivenUp e ->
                    snapshot(NewsKind.SNAPSHOT_FAILED, e.volume(), e.snapshot(), e.reason());
            case Event.FreezeRecorded e ->
                    e.failure().isEmpty()
                            ? NOTHING
                            : snapshot(
                                    NewsKind.FREEZE_FAILED, e.volume(), e.snapshot(), e.failure());
            case Event.SnapshotExpired e -> expired(e);
            case Event.ScheduleFailed e -> failed(e);
            case Event.SelectorSet e -> SelectorClusterEvents.set(e);
            case Event.StoreSet e -> storeSet(e.row().name());
            case Event.StoreRemoved e -> store(e.name(), "removed");
            case Event.SelectorRemoved e -> SelectorClusterEvents.removed(tables, e);
            case Event.SelectorsApplied e -> SelectorClusterEvents.applied(tables, e);
            case Event.ScheduleSet e -> JobClusterEvents.watch(tables, e.schedule().id());

            case Event.JobRemoved e -> JobClusterEvents.watch(tables, e.job());
            case Event.JobNotStarted e -> JobClusterEvents.watch(tables, e.job());
            case Event.JobEnded e -> JobClusterEvents.watch(tables, e.job());
            case Event.RunnerRemoved e -> runnerRemoved(e);

            case Event.DrillEnded e ->
                    JobClusterEvents.watchDrill(tables, DrillRule.running(tables, e.run()));
            case Event.LeaseGranted e -> granted(e);
            case Event.MembersChanged e -> members(e);
            case Event.MirrorsRolledBack e -> rolledBack(e);
            case Event.Overridden e -> overridden(e);
            case Event.ServerRegistered e -> registered(e);
            case Event.ServerExpired e -> server(NewsKind.SERVER_GONE, e.server());
            case Event.ServerReturned e -> server(NewsKind.SERVER_RETURNED, e.server());
            case Event.ServerDraining e ->
                    tables.servers().has(e.server(), row -> row.draining() == e.draining())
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
            case Event.SettingsChanged _,
                    Event.BalancerSwitched _,
                    Event.DeletionConfigured _,
                    Event.EncryptionConfigured _ ->
                    cluster(NewsKind.SETTINGS_CHANGED, 0, "");
            case Event.MirrorsPlanned e -> MoveClusterEvents.ended(tables, e);
            case Event.DeviceDraining e -> MoveClusterEvents.draining(tables, e);

            case Event.CreatedFromSource e -> watch(e.creation());
            case Event.OriginLeft e -> sourceEnded(e.volume(), "copied");
            case Event.SourceAbandoned e -> sourceEnded(e.volume(), "abandoned");
            case Event.VolumeRenamed e -> renamed(e.from(), e.to());
            case Event.ReplicaRenamed e -> renamed(e.from(), e.to());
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
                    ReplicationClusterEvents.watch(tables, e.row().name());
            case Event.ReplicationRevised e ->
                    ReplicationClusterEvents.watch(tables, e.row().name());
            case Event.ReplicationDeleted e -> ReplicationClusterEvents.watch(tables, e.name());
            case Event.TokenCreated e ->
                    cluster(NewsKind.TOKEN_CREATED, e.token().expiresAtMillis(), e.token().name());
            case Event.MachinesChanged e -> cluster(NewsKind.MACHINES_CHANGED, 0, e.text());
            case Event.JoinTokensChanged e -> cluster(NewsKind.MACHINES_CHANGED, 0, e.text());
            case Event.HostKeyChanged e -> hostKey(e);
            case Event.SecretsResealed e ->
                    cluster(
                            NewsKind.MACHINES_CHANGED,
                            0,
                            "secrets were encrypted with the current sealing key: "
                                    + e.next().size());
            case Event.TokenRevoked e ->
                    cluster(
                            NewsKind.TOKEN_REVOKED,
                            0,
                            tables.tokens().get(e.token()).map(TokenRow::name).orElse(""));
            case Event.Delegated e -> ClusterEvents.delegated(tables, e, watch(e.change()));
            case Event.Conditional e -> watch(e.change());
            case Event.RewriteUpdated e -> RewriteClusterEvents.updated(tables, e);
            case Event.RewriteEnded e -> RewriteClusterEvents.ended(tables, e);
            case Event.OperationUpdated e -> JobClusterEvents.operationUpdated(tables, e);
            case Event.BackupForgotten _,
                    Event.BackupRecorded _,
                    Event.CertificatesReported _,
                    Event.ClusterFormed _,
                    Event.DeliveryRecorded _,
                    Event.VerificationChanged _,
                    Event.LoadRecorded _,
                    Event.DeviceClassSet _,
                    Event.DrillRequested _,
                    Event.DrillStarted _,
                    Event.DrillVolumeCreated _,
                    Event.DrillVolumeDeleted _,
                    Event.FlattenRequested _,
                    Event.FlushesRecorded _,
                    Event.HoldReleased _,
                    Event.IdentityAdopted _,
                    Event.IdleExtentsRecorded _,
                    Event.IdleRecorded _,
                    Event.JobProtected _,
                    Event.JobRequested _,
                    Event.JobStarted _,
                    Event.LeaseReleased _,
                    Event.MovesStarted _,
                    Event.NvmeAdvertised _,
                    Event.OperationCancelled _,
                    Event.OperationStarted _,
                    Event.PeerSettingsRecorded _,
                    Event.ReceiverAdded _,
                    Event.ReceiverRemoved _,
                    Event.ReceiverTestRequested _,
                    Event.RemoteChanged _,
                    Event.RequestRecorded _,
                    Event.RequestsExpired _,
                    Event.RewriteStarted _,
                    Event.RunnerRegistered _,
                    Event.ScheduleFired _,
                    Event.ScheduleRemoved _,
                    Event.SnapshotAdvanced _,
                    Event.SnapshotHeld _,
                    Event.SnapshotLabelled _,
                    Event.SnapshotPublished _,
                    Event.SnapshotTaken _,
                    Event.SnapshotsPlanned _,
                    Event.SourceChanged _,
                    Event.TokenRenewed _,
                    Event.VersionRaised _,
                    Event.VolumeConfigured _,
                    Event.VolumeLabelled _,
                    Event.VolumePublished _,
                    Event.VolumeTrimmed _ ->
                    NOTHING;
        };
    }

    private Supplier<List<NewsRow>> cluster(NewsKind kind, long count, String text) {
        return () -> List.of(row(kind, "", "", "", count, text));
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
        return cluster(NewsKind.STORE_CHANGED, 0, "backup store " + name + " was " + change);
    }

    private Supplier<List<NewsRow>> hostKey(Event.HostKeyChanged e) {
        String change =
                e.expected().isEmpty()
                        ? "created"
                        : e.next()
                                .map(row -> row.confirmed() ? "confirmed" : "rotated")
                                .orElse("removed");
        return cluster(
                NewsKind.HOST_KEY_CHANGED,
                0,
                "the key of NVMe host " + e.host() + " was " + change);
    }

    private Supplier<List<NewsRow>> renamed(String from, String to) {
        return from.equals(to)
                ? NOTHING
                : () -> List.of(row(NewsKind.VOLUME_RENAMED, to, "", "", 0, from));
    }

    private Supplier<List<NewsRow>> runnerRemoved(Event.RunnerRemoved e) {
        Supplier<List<NewsRow>> backup =
                tables.runners()
                        .get(e.runner())
                        .map(runner -> JobClusterEvents.watch(tables, runner.job()))
                        .orElse(NOTHING);
        Supplier<List<NewsRow>> drill =
                JobClusterEvents.watchDrill(tables, DrillRule.ofRunner(tables, e.runner()));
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
        return known(
                Views.snapshot(tables, e.volume(), e.snapshot())
                        .filter(SnapshotRow::taken)
                        .map(snapshot ->
                                row(
                                        NewsKind.SNAPSHOT_DELETED,
                                        name(e.volume()),
                                        "",
                                        "",
                                        0,
                                        snapshot.name())));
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
        return known(
                tables.schedules()
                        .get(e.schedule())
                        .filter(row -> !row.failure().equals(e.reason()))
                        .filter(row ->
                                !SelectorRule.isFailureKnown(tables, row.id(), row.volumes()))
                        .map(row -> name(row.volumes().getFirst()))
                        .map(volume ->
                                row(NewsKind.SCHEDULE_FAILED, volume, "", "", 0, e.reason())));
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
        NewsKind kind = e.slow() ? NewsKind.DEVICE_SLOW : NewsKind.DEVICE_NO_LONGER_SLOW;
        return known(
                tables.devices()
                        .get(e.device())
                        .map(device -> ofDevice(kind, device, 0, e.evidence())));
    }

    private Supplier<List<NewsRow>> rolledBack(Event.MirrorsRolledBack e) {
        int mirrors = e.mirrors().size();
        return known(
                tables.devices()
                        .get(e.device())
                        .map(device -> ofDevice(NewsKind.DEVICE_ROLLED_BACK, device, mirrors, "")));
    }

    private String server(MirrorId mirror) {
        return tables.locations().get(mirror).map(at -> at.server().name()).orElse("");
    }

    private Supplier<List<NewsRow>> members(Event.MembersChanged e) {
        Map<ExtentId, ExtentRow> before = new LinkedHashMap<>();
        for (Command.MemberChange change : e.changes()) {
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
                    rows.add(ofDevice(NewsKind.DEVICE_REMOVED, row, 0, ""));
                }
            });
            for (DeviceRow row : now.values()) {
                DeviceRow old = before.get(row.id().toString());
                if (old == null) {
                    rows.add(ofDevice(NewsKind.DEVICE_ADDED, row, 0, ""));
                } else if (old.state() != row.state()) {
                    NewsKind kind =
                            row.state() == DeviceState.FAILED
                                    ? NewsKind.DEVICE_FAILED
                                    : NewsKind.DEVICE_RETURNED;
                    rows.add(ofDevice(kind, row, 0, ""));
                }
            }
            return rows;
        };
    }

    /** Sorts by the id as text, so that the order is the same on every metadata peer. */
    private Map<String, DeviceRow> devicesOf(ServerId server) {
        Map<String, DeviceRow> devices = new TreeMap<>();
        Views.devicesOf(tables, server).forEach(row -> devices.put(row.id().toString(), row));
        return devices;
    }

    private Supplier<List<NewsRow>> sourceEnded(VolumeId volume, String how) {
        return known(
                SourceRule.of(tables, volume)
                        .map(source ->
                                row(
                                        NewsKind.SOURCE_ENDED,
                                        Views.name(tables, volume),
                                        "",
                                        how,
                                        0,
                                        source.description())));
    }
}
