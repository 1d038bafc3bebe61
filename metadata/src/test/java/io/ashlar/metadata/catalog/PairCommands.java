package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.snapshotSelector;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.codec.HistorySamples;
import io.ashlar.metadata.codec.MachineSamples;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Builds commands of every type against the present state of a {@link PairCluster}: its volumes db
 * and base, and all their snapshots, schedules, holds, mirrors and servers.
 */
final class PairCommands {

    private static final UUID ID = new UUID(0xB, 2);
    private static final List<Boolean> BOTH = List.of(false, true);

    private final PairCluster cluster;
    private final List<Command> commands = new ArrayList<>();

    private PairCommands(PairCluster cluster) {
        this.cluster = cluster;
    }

    static List<Command> of(PairCluster cluster) {
        PairCommands all = new PairCommands(cluster);
        for (VolumeId id : List.of(cluster.db, cluster.base)) {
            VolumeRow volume = cluster.volume(id);
            all.onVolume(volume);
            all.ofCoordinator(volume, cluster.extent(id));
            cluster.snapshots(id).forEach(row -> all.onSnapshot(volume, row));
        }
        all.onSchedules();
        all.onSelectors();
        all.onDrills();
        all.onSources();
        all.onMirrors();
        all.onServer(2);
        all.onServer(3);
        all.onCluster();
        all.commands.addAll(cluster.replication.commands());
        return all.commands;
    }

    private void add(Command... more) {
        commands.addAll(List.of(more));
    }

    private Command withToken(Command command) {
        return ApiCluster.as(cluster.token, command);
    }

    private void onVolume(VolumeRow volume) {
        VolumeId id = volume.id();
        String name = volume.name();
        Command snapshot = Cluster.planSnapshot(ID, name, "new", 0);
        add(
                snapshot,
                withToken(snapshot),
                new Command.GrowVolume(id, volume.sizeBytes() + PairCluster.MIB),
                new Command.ConfigureVolume(id, volume.policy(), new VolumePolicy(1, 1)),
                new Command.ConfigureVolume(id, volume.policy(), new VolumePolicy(3, 1)),
                new Command.PublishVolume(name, "host", false, false),
                new Command.PublishVolume(name, "host", true, true),
                new Command.UnpublishVolume(name, "", 0),
                new Command.TakeVolume(id, new Opener("web", ID, ID, "nbd0", ID, ""), false),
                new Command.PublishVolume(name, "host", false, true, Optional.empty(), true),
                new Command.RenameVolume(name, "renamed", true),
                new Command.SetLabels(name, Map.of("team", "a"), Set.of(RewriteRow.LABEL)),
                new Command.SetLabels(name, Map.of(), PairCluster.GOLD.keySet()),
                new Command.FlattenVolume(id),
                new Command.ChangeSettings(name, Map.of("deleteProtection", "true")),
                new Command.ChangeSettings(name, Map.of("compression", "zstd", "iops", "500")),
                new Command.UndeleteVolume(id, ""),
                new Command.UndeleteVolume(id, "undeleted"),
                new Command.PurgeVolume(id, 0, ""),
                new Command.SetLabels(name, Map.of(VolumeCompression.LABEL, "zstd"), Set.of()),
                new Command.SetSchedule(
                        List.of(name),
                        ScheduleSettings.ofSnapshots(new Recurrence(PairCluster.HOURLY, 0), 1),
                        0),
                withToken(new Command.RecordRequest(name, "handover")),
                new Command.RecordAudit(
                        List.of(
                                new AuditEntry(
                                        AuditEntry.Kind.CHANGE,
                                        "alice@store-1",
                                        "192.0.2.1",
                                        "api.sign-in",
                                        name,
                                        AuditEntry.OK,
                                        "",
                                        1))),
                new Command.RecordAction("volume.export", name, "", Optional.empty()),
                withToken(
                        new Command.StartOperation(
                                ID, 1, "revert", name, ID, false, Optional.empty())),
                // These two come from an attempt that was taken over.
                new Command.UpdateRewrite(
                        id, ID, RewriteProgress.preparing(RewriteProgress.Undo.NONE), List.of()),
                new Command.EndRewrite(id, ID, RewriteRow.End.FINISHED));
        for (boolean force : BOTH) {
            add(
                    LongOperation.startRewrite(volume, ID, RewriteAttempt.BACKUP, force),
                    new Command.DeleteVolume(name, force),
                    new Command.DeleteVolume(name, force, true),
                    new Command.DeleteVolume(name, force, true).permanently(),
                    new Command.DeleteVolume(name, force, false, true));
        }
    }

    private void onSnapshot(VolumeRow volume, SnapshotRow row) {
        VolumeId id = volume.id();
        long epoch = volume.lease().epoch();
        Command delete = new Command.DeleteSnapshot(volume.name(), row.name());
        add(
                delete,
                withToken(delete),
                new Command.CreateVolume(new UUID(78, 1), "protected", 1 << 20, 0, volume.policy())
                        .withSettings(Map.of("deleteProtection", "true")),
                new Command.CloneSnapshot(
                                new UUID(78, 2),
                                volume.name(),
                                row.name(),
                                "protected",
                                0,
                                volume.policy())
                        .withSettings(Map.of("deleteProtection", "true")),
                new Command.LabelSnapshot(
                        row.name(),
                        new Command.SetLabels(volume.name(), PairCluster.GOLD, Set.of())),
                new Command.IfMatch(volume.name(), List.of(VolumeVersion.of(volume).tag()), delete),
                new Command.ExpireSnapshot(id, row.id(), ""),
                new Command.ExpireSnapshot(id, row.id(), "a full device"),
                new Command.GiveUpSnapshot(id, row.id(), "too late"),
                new Command.RecordFreeze(id, row.id(), Consistency.FROZEN, ""),
                new Command.RecordFreeze(id, row.id(), Consistency.CRASH, "the hook has failed"),
                new Command.AdvanceSnapshot(id, row.id(), epoch, SnapshotGroup.Stage.HOLDING),
                snapshotTaken(volume, row.id(), epoch, 9));
        if (id.equals(cluster.db)) {
            add(
                    new Command.CloneSnapshot(
                            ID, "db", row.name(), "clone", 0, PairCluster.TWO_MIRRORS),
                    new Command.PublishVolume(
                            "db@" + row.name(), "nqn.2014-08.org.example:host", true, true),
                    new Command.PublishVolume(
                            "db",
                            "nqn.2014-08.org.example:host",
                            false,
                            true,
                            Optional.of(true),
                            false),
                    new Command.PublishVolume(
                            "db@" + row.name(),
                            "nqn.2014-08.org.example:host",
                            true,
                            true,
                            Optional.of(true),
                            false),
                    new Command.HoldSnapshot(new HoldRow(ID, row.key(), "a reader", 0), false),
                    LongOperation.startRewrite(volume, ID, RewriteSource.ofSnapshot(row), false));
        }
    }

    private void ofCoordinator(VolumeRow volume, ExtentRow extent) {
        VolumeId id = volume.id();
        long epoch = volume.lease().epoch();
        long version = extent.setVersion();
        MirrorId last = extent.mirrors().getLast();
        FlushedPosition flushed = new FlushedPosition(epoch, 9);
        Command.OverrideInSync override =
                new Command.OverrideInSync(
                        extent.id(),
                        version,
                        last,
                        "ann",
                        "lost",
                        0,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES);
        add(
                new Command.AcquireLease(id, cluster.process(3), true),
                new Command.ReleaseLease(id, cluster.process(1), epoch),
                new Command.RecordTrimmed(id),
                new Command.RecordFlushes(List.of(new ExtentFlush(extent.id(), epoch, flushed))),
                new Command.RecordIdleExtents(
                        cluster.process(1), List.of(new ExtentFlush(extent.id(), epoch, flushed))),
                Cluster.changeMembers(
                        new Command.RemoveMember(
                                extent.id(), epoch, version, extent.inSync().getLast())),
                new Command.PlanMirrors(
                        extent.id(),
                        extent.planVersion(),
                        extent.inSync(),
                        List.of(),
                        Optional.empty()),
                override,
                override.accepting(Command.OverrideInSync.Loss.MISSING_BLOCKS),
                override.accepting(Command.OverrideInSync.Loss.UNFLUSHED_WRITES),
                new Command.RelistMirror(
                        cluster.process(3), new UnlistedMirror(last, id, extent.id(), device(3))),
                // These two come from a deposed coordinator.
                Cluster.changeMembers(new Command.AddMember(extent.id(), epoch - 1, version, last)),
                new Command.OriginCopied(id, epoch - 1));
        cluster.mirrorOn(id, 2)
                .ifPresent(mirror ->
                        add(
                                new Command.ReportRollback(
                                        cluster.process(2),
                                        device(2),
                                        List.of(new InSyncMirror(mirror, id, version, flushed)))));
    }

    private void onSchedules() {
        long now = cluster.millis;
        for (ScheduleRow row : cluster.tables.schedules().rows()) {
            add(new Command.FireSchedule(row.id(), row.recurrence().latest(now) + 1, now + 1000));
            BOTH.forEach(snapshots -> add(new Command.RemoveSchedule(row.id(), snapshots)));
        }
        long job = cluster.job;
        long epoch = cluster.tables.jobs().get(job).orElseThrow().state().epoch();
        add(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(new Period(7200), 0),
                                PairCluster.TASK,
                                Optional.empty()),
                        now),
                new Command.RemoveJob(job),
                new Command.ProtectJob(job),
                new Command.RequestJob(job, epoch),
                new Command.StartJob(job, epoch, PairCluster.RUNNER, now),
                new Command.EndJob(job, epoch, false, "the store is gone"),
                new Command.RecordBackup(
                        new BackupRow(
                                cluster.db, cluster.source.id(), now, "/store", "b", List.of()),
                        0,
                        0),
                new Command.ForgetBackup(
                        cluster.db, "/store", cluster.source.id(), Optional.empty()),
                new Command.RegisterRunner(2, "second"),
                new Command.RemoveRunner(PairCluster.RUNNER, true),
                new Command.ReportCertificates(
                        new DaemonName(DaemonName.Kind.RUNNER, "second"),
                        List.of(new CertificateExpiry("/cert.pem", false, now))),
                new Command.ReleaseHold(ID));
        cluster.tables
                .table(Schema.HOLDS)
                .rows()
                .forEach(row -> add(new Command.ReleaseHold(row.id())));
    }

    private void onDrills() {
        Optional<DrillRow> drill = cluster.tables.table(Schema.DRILLS).get(cluster.job);
        long epoch = drill.map(row -> row.state().epoch()).orElse(0L);
        DrillRun run = new DrillRun(cluster.job, epoch, PairCluster.RUNNER);
        VolumeId volume = drill.flatMap(DrillRow::volume).map(DrillVolume::id).orElse(cluster.db);
        add(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(PairCluster.HOURLY, 0),
                                PairCluster.TASK,
                                Optional.of(new Period(7200))),
                        cluster.millis),
                new Command.RequestDrill(cluster.job, epoch),
                new Command.StartDrill(new DrillRun(cluster.job, epoch + 1, PairCluster.RUNNER)),
                new Command.CreateDrillVolume(run, ID, cluster.db, PairCluster.MIB, List.of(0L)),
                new Command.DeleteDrillVolume(run, volume),
                new Command.EndDrill(run, "the store is gone", false));
    }

    private void onSelectors() {
        Recurrence weekly = new Recurrence(Period.parse("1w"), 0);
        Optional<ScheduleCalendar> calendar =
                Optional.of(new ScheduleCalendar("Europe/Berlin", "sunday"));
        add(
                snapshotSelector(PairCluster.GOLD, new Period(7200)),
                new Command.SetSelector(
                        PairCluster.GOLD,
                        ScheduleSettings.ofBackups(
                                new Recurrence(PairCluster.HOURLY, 0),
                                new BackupTask("/other", "", BackupTask.Keep.ALL),
                                Optional.empty())),
                new Command.SetStore(new StoreRow("main", "/main", "id", "sealed", "", true, 1, 2)),
                new Command.RemoveStore("main", "id"),
                new Command.ChangeVerification(VerificationRow.initial("/main", "main", 1)),
                new Command.RecordLoad(HistorySamples.ROW),
                new Command.AddReceiver(
                        new ReceiverRow(
                                "hook",
                                new UUID(9, 6),
                                "webhook",
                                "host",
                                "{}",
                                false,
                                0,
                                Delivery.NONE)),
                new Command.TestReceiver("hook", new UUID(9, 6)),
                new Command.RecordDelivery("hook", new UUID(9, 6), new Delivery(List.of(), "", 1)),
                new Command.RemoveReceiver("hook", new UUID(9, 6)),
                new Command.SetSchedule(
                        List.of("db"), ScheduleSettings.ofSnapshots(weekly, 2).with(calendar), 0),
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofBackups(weekly, PairCluster.TASK, Optional.empty())
                                .with(calendar),
                        cluster.millis),
                new Command.ApplySelectors());
        cluster.tables
                .table(Schema.SELECTORS)
                .rows()
                .forEach(row -> add(new Command.RemoveSelector(row.id())));
    }

    private void onMirrors() {
        for (VolumeId id : List.of(cluster.db, cluster.base, cluster.other)) {
            DeviceId target = device(id.equals(cluster.other) ? 1 : 3);
            for (MirrorId mirror : cluster.extent(id).mirrors()) {
                add(
                        new Command.MoveMirrors(
                                List.of(mirror),
                                List.of(target),
                                id.equals(cluster.base)
                                        ? MirrorMove.Reason.LOCALITY
                                        : MirrorMove.Reason.OPERATOR));
            }
        }
    }

    private void onServer(int n) {
        ServerId server = server(n);
        DeviceId device = device(n);
        add(
                Cluster.register(n, 2, "zone-" + n, PairStorage.CAPACITY),
                new Command.AdvertiseNvme(cluster.process(n), Optional.empty()),
                new Command.ExpireServer(server, 1),
                new Command.ReturnServer(server, 1),
                new Command.ReportDevice(server, device, true),
                new Command.SetDeviceSlow(device, true, "200 ms"),
                new Command.SetDeviceClass(
                        server, device, new DeviceClass("hdd"), DeviceClass.Source.OPERATOR),
                new Command.EnterMaintenance(
                        server, Duration.ofHours(1), MaintenanceWindow.Check.NONE),
                new Command.ExitMaintenance(server),
                new Command.ExpireMaintenance(server, cluster.millis),
                new Command.RemoveServer(server, false),
                new Command.RemoveServer(server, /* force= */ true),
                new Command.DrainServer(server, true, /* force= */ true),
                new Command.RemoveDevice(server, device));
        for (boolean draining : BOTH) {
            add(
                    new Command.DrainServer(server, draining),
                    new Command.DrainDevice(server, device, draining));
        }
    }

    private void onCluster() {
        add(
                new Command.FormCluster(Cluster.ID),
                new Command.Configure(new ClusterSettings(PairCluster.MIB, PairCluster.STEP)),
                new Command.CreateHostKey("nqn.2014-08.org.example:host", "", "a2V5"),
                new Command.RotateHostKey(PairCluster.HOST_WITH_KEY, "bmV3"),
                new Command.ConfirmHostKey(PairCluster.HOST_WITH_KEY, "a2V5", true),
                new Command.RemoveHostKey(PairCluster.HOST_WITH_KEY, true),
                new Command.SwitchBalancer(true),
                PairCluster.ENCRYPT,
                new Command.FinalizeUpgrade(false),
                new Command.ConfigureDeletion(
                        DeletionSettings.of(Optional.of(PairCluster.HOURLY), false)),
                new Command.CancelOperation(ID),
                new Command.ExpireRequests(List.of(ID)),
                new Command.CreateVolume(ID, "new", PairCluster.MIB, 0, PairCluster.TWO_MIRRORS),
                new Command.PlanSnapshots(
                        ID,
                        List.of(
                                new Command.WantedSnapshot("base", "group"),
                                new Command.WantedSnapshot("db", "group")),
                        0,
                        true),
                ApiCluster.newToken("new", Role.VOLUMES, "", Quota.NONE),
                ApiCluster.newToken(
                        "limited", Role.VOLUMES, "", Quota.NONE, new StorageQuota(0, 100, 0)),
                new Command.RenewToken("admin", true),
                new Command.RevokeToken("admin"),
                new Command.RestoreMachines(MachineSamples.LIST),
                MachineSamples.createToken("e".repeat(64)),
                new Command.RevokeJoinToken(MachineSamples.TOKEN.id()),
                new Command.EnrolMachine(
                        MachineSamples.TOKEN.hash(), MachineSamples.host("f"), Optional.empty()),
                new Command.SetHostVolumes("b", List.of("web*")),
                new Command.RemoveMachine("b"),
                MachineSamples.ANNOUNCEMENT,
                new Command.Reseal(
                        List.of(MachineSamples.SEALED), List.of(MachineSamples.RESEALED)),
                new Command.UpdateOperation(
                        new OperationAttempt(ID, 1),
                        OperationRow.State.RUNNING,
                        0,
                        "",
                        Optional.empty()));
    }

    private void onSources() {
        SourceRow.Claim claim = new SourceRow.Claim(PairCluster.RUNNER, new UUID(9, 7));
        long version =
                cluster.tables
                        .table(Schema.SOURCES)
                        .get(cluster.db)
                        .map(SourceRow::version)
                        .orElse(0L);
        commands.addAll(
                List.of(
                        PairCluster.instantRestore(new UUID(9, 8), "instant"),
                        new Command.ClaimSource(cluster.db, version, claim),
                        new Command.ReportSource(
                                cluster.db, claim, SourceProgress.initial(List.of())),
                        new Command.ChangeSource(cluster.db, RewriteAttempt.BACKUP),
                        new Command.AbandonSource(cluster.db),
                        new Command.RemoveSource(cluster.db)));
    }
}
