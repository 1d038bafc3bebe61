package io.ashlar.metadata.catalog.audit;

import static io.ashlar.common.config.ProcessRole.CSI_CONTROLLER;
import static io.ashlar.common.config.ProcessRole.CSI_NODE;
import static io.ashlar.common.config.ProcessRole.RUNNER;
import static io.ashlar.common.config.ProcessRole.SERVER;
import static io.ashlar.metadata.catalog.audit.CommandRule.recorded;
import static io.ashlar.metadata.catalog.audit.CommandRule.step;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The rule of each command. The switch has no default, so a new command needs a decision. */
final class CommandRules {
    private final TablesView tables;

    private CommandRules(TablesView tables) {
        this.tables = tables;
    }

    static CommandRule of(TablesView tables, Command command) {
        return new CommandRules(tables).of(command);
    }

    private CommandRule of(Command command) {
        return switch (command) {
            case Command.CreateVolume c ->
                    recorded("volume.create", c.name())
                            .with("size", c.sizeBytes())
                            .by(RUNNER, CSI_CONTROLLER);
            case Command.CloneSnapshot c ->
                    recorded("volume.clone", c.name())
                            .with("from", c.volume() + "@" + c.snapshot())
                            .by(CSI_CONTROLLER);
            case Command.CreateFromSource c ->
                    of(c.creation()).with("source", c.source().description());
            case Command.GrowVolume c ->
                    volume("grow", c.volume())
                            .with("size", c.sizeBytes())
                            .by(RUNNER, CSI_CONTROLLER);
            case Command.ConfigureVolume c ->
                    volume(c.next().key().equals(c.expected().key()) ? "set" : "rekey", c.volume())
                            .with("mirrors", c.next().mirrors())
                            .by(CSI_CONTROLLER);
            case Command.ChangeSettings c ->
                    recorded("volume.set", c.volume())
                            .with("settings", c.settings())
                            .by(RUNNER, CSI_CONTROLLER);
            case Command.SetLabels c ->
                    recorded("volume.label", c.volume())
                            .with("set", c.set())
                            .with("remove", c.remove())
                            .often()
                            .by(RUNNER, CSI_CONTROLLER, CSI_NODE);
            case Command.RenameVolume c ->
                    recorded("volume.rename", c.name()).with("to", c.newName()).by(RUNNER);
            case Command.FlattenVolume c -> volume("flatten", c.volume());
            case Command.DeleteVolume c ->
                    recorded("volume.delete", c.name())
                            .with("force", c.force())
                            .with("snapshots", c.snapshots())
                            .with("permanent", c.permanent())
                            .by(CSI_CONTROLLER);
            case Command.UndeleteVolume c -> volume("undelete", c.volume()).with("as", c.name());
            case Command.PurgeVolume c -> volume("purge", c.volume()).with("reason", c.reason());
            case Command.PublishVolume c ->
                    recorded("volume.publish", c.volume())
                            .with("to", c.node())
                            .with("read-only", c.readOnly())
                            .with("only", c.only())
                            .by(CSI_CONTROLLER);
            case Command.UnpublishVolume c ->
                    recorded("volume.unpublish", c.volume())
                            .with("from", c.node())
                            .by(SERVER, CSI_CONTROLLER);
            case Command.TakeVolume c ->
                    volume("attach", c.volume()).with("host", c.opener().host()).by(SERVER);
            case Command.AdoptIdentity c ->
                    volume("adopt-identity", c.row().volume()).by(RUNNER, CSI_CONTROLLER);
            case Command.OverrideInSync c ->
                    recorded(
                                    "volume.override",
                                    tables.extents()
                                            .get(c.extent())
                                            .map(row -> name(row.volume()))
                                            .orElse(""))
                            .with("operator", c.operator())
                            .with("reason", c.reason());
            case Command.StartRewrite c when continues(c.row()) ->
                    volume("take-over-rewrite", c.row().volume())
                            .with("force", c.force())
                            .by(CSI_CONTROLLER);
            case Command.StartRewrite c ->
                    volume(c.row().source().kind().word(), c.row().volume())
                            .with("source", c.row().source().description())
                            .by(CSI_CONTROLLER);
            case Command.EndRewrite c when c.end() != RewriteRow.End.FINISHED ->
                    volume(
                                    c.end() == RewriteRow.End.UNDONE
                                            ? "undo-rewrite"
                                            : "abandon-rewrite",
                                    c.volume())
                            .by(CSI_CONTROLLER);
            case Command.EndRewrite _, Command.UpdateRewrite _ -> step(CSI_CONTROLLER);
            case Command.ChangeSource c ->
                    volume("change-source", c.volume()).with("source", c.source().description());
            case Command.AbandonSource c -> volume("abandon-source", c.volume());
            case Command.ClaimSource _, Command.ReportSource _ -> step(RUNNER);
            case Command.PlanSnapshots c ->
                    recorded(
                                    "snapshot.create",
                                    c.snapshots().stream()
                                            .map(one -> one.volume() + "@" + one.name())
                                            .collect(Collectors.joining(",")))
                            .often()
                            .by(CSI_CONTROLLER);
            case Command.DeleteSnapshot c ->
                    recorded("snapshot.delete", c.volume() + "@" + c.name())
                            .often()
                            .by(CSI_CONTROLLER);
            case Command.LabelSnapshot c ->
                    recorded("snapshot.label", c.change().volume() + "@" + c.snapshot())
                            .with("set", c.change().set())
                            .with("remove", c.change().remove());
            case Command.HoldSnapshot _ -> step(RUNNER);
            case Command.ReleaseHold _ -> step();
            case Command.FireSchedule c ->
                    recorded("snapshot.create", schedule(c.schedule())).often();
            case Command.ExpireSnapshot c -> expiry(c);
            case Command.SetSchedule c ->
                    recorded(
                                    c.settings().kind().word() + ".schedule",
                                    String.join(",", c.volumes()))
                            .with("every", c.settings().recurrence().every())
                            .by(RUNNER, CSI_CONTROLLER);
            case Command.RemoveSchedule c ->
                    recorded("snapshot.unschedule", schedule(c.schedule()))
                            .with("snapshots", c.snapshots())
                            .by(RUNNER, CSI_CONTROLLER);
            case Command.RemoveJob c ->
                    recorded("backup.unschedule", job(c.job())).by(CSI_CONTROLLER);
            case Command.RequestJob c -> recorded("backup.run", job(c.job()));
            case Command.StartJob c -> recorded("backup.run", job(c.job())).often();
            case Command.RequestDrill c -> recorded("backup.drill", job(c.job()));
            case Command.StartDrill c ->
                    recorded("backup.drill", job(c.run().job())).often().by(RUNNER);
            case Command.ForgetBackup c ->
                    recorded("backup.forget", name(c.volume())).with("store", c.store());
            case Command.RecordBackup c ->
                    recorded("backup.create", name(c.backup().volume()) + "@" + c.backup().name())
                            .with("store", c.backup().store())
                            .often()
                            .by(RUNNER);
            case Command.ChangeVerification c when changesSettings(c.row()) ->
                    recorded(
                                    "store.set-verification",
                                    c.row().store().isEmpty()
                                            ? c.row().location()
                                            : c.row().store())
                            .with("period-seconds", c.row().settings().periodSeconds())
                            .with("bandwidth", c.row().settings().bytesPerSecond())
                            .by(RUNNER);
            case Command.ProtectJob _, Command.RemoveSource _ -> step(RUNNER, CSI_CONTROLLER);
            case Command.ApplySelectors _, Command.RecordLoad _ -> step();
            case Command.EndJob _,
                    Command.EndDrill _,
                    Command.CreateDrillVolume _,
                    Command.DeleteDrillVolume _,
                    Command.RegisterRunner _,
                    Command.RemoveRunner _,
                    Command.ChangeVerification _ ->
                    step(RUNNER);
            case Command.SetSelector c ->
                    recorded("selector.set", Labels.text(c.labels()))
                            .with("of", c.settings().kind().word());
            case Command.RemoveSelector c -> recorded("selector.remove", c.id());
            case Command.SetStore c ->
                    recorded("store.set", c.row().name()).with("location", c.row().location());
            case Command.RemoveStore c -> recorded("store.remove", c.name());
            case Command.AddReceiver c -> recorded("receiver.add", c.row().name());
            case Command.RemoveReceiver c -> recorded("receiver.remove", c.name());
            case Command.TestReceiver c -> recorded("receiver.test", c.name());
            case Command.RecordDelivery _ -> step();
            case Command.SetRemote c -> recorded("remote.set", c.name());
            case Command.RemoveRemote c -> recorded("remote.remove", c.name());
            case Command.CreateReplication c ->
                    recorded("replication.create", c.name())
                            .with("remote", c.remote())
                            .with("volumes", c.volumes())
                            .by(RUNNER, CSI_CONTROLLER);
            case Command.ConfigureReplication c -> recorded("replication.set", c.name());
            case Command.AddToReplication c ->
                    recorded("replication.add", c.name()).with("volumes", c.volumes());
            case Command.DeleteReplication c ->
                    recorded("replication.delete", c.name())
                            .with("volumes", c.volumes())
                            .by(CSI_CONTROLLER);
            case Command.ChangeRole c ->
                    recorded(
                                    "replication."
                                            + c.change()
                                                    .name()
                                                    .toLowerCase(Locale.ROOT)
                                                    .replace('_', '-'),
                                    c.name())
                            .by(CSI_CONTROLLER);
            case Command.ServePeer c when c.call().action() == PeerCall.Action.HAND_OVER ->
                    recorded("replication.hand-over", c.name());
            case Command.DropPoints c ->
                    recorded("replication.drop-points", c.name()).with("device", c.device());
            case Command.ServePeer _, Command.ReportPeriod _ -> step();
            case Command.ReportRemote _,
                    Command.AdvanceReplication _,
                    Command.MatchVolumes _,
                    Command.RecordPeerSettings _ ->
                    step(RUNNER);
            case Command.RegisterServer c -> recorded("server.start", c.server()).by(SERVER);
            case Command.DrainServer c ->
                    recorded(c.draining() ? "server.drain" : "server.undrain", c.server())
                            .with("force", c.force());
            case Command.EnterMaintenance c -> recorded("server.enter-maintenance", c.server());
            case Command.ExitMaintenance c -> recorded("server.exit-maintenance", c.server());
            case Command.RemoveServer c ->
                    recorded("server.remove", c.server()).with("force", c.force());
            case Command.DrainDevice c ->
                    device(c.draining() ? "drain" : "undrain", c.server(), c.device());
            case Command.SetDeviceClass c ->
                    device("set-class", c.server(), c.device())
                            .with("class", c.deviceClass().name())
                            .by(SERVER);
            case Command.RemoveDevice c -> device("remove", c.server(), c.device());
            case Command.MoveMirrors c when c.reason() == MirrorMove.Reason.OPERATOR ->
                    recorded("mirror.move", c.mirrors());
            case Command.MoveMirrors _,
                    Command.PlanMirrors _,
                    Command.ExpireServer _,
                    Command.ReturnServer _,
                    Command.ExpireMaintenance _,
                    Command.SetDeviceSlow _,
                    Command.ExpireRequests _,
                    Command.FormCluster _ ->
                    step();
            case Command.AcquireLease _,
                    Command.ReleaseLease _,
                    Command.ChangeMembers _,
                    Command.AdvertiseNvme _,
                    Command.ReportDevice _,
                    Command.ReportRollback _,
                    Command.RelistMirror _,
                    Command.RecordFlushes _,
                    Command.RecordIdle _,
                    Command.RecordIdleExtents _,
                    Command.RecordFreeze _,
                    Command.SnapshotTaken _,
                    Command.AdvanceSnapshot _,
                    Command.GiveUpSnapshot _,
                    Command.OriginCopied _,
                    Command.RecordTrimmed _ ->
                    step(SERVER);
            case Command.Configure c -> recorded("cluster.set", "").with("settings", c.settings());
            case Command.ConfigureDeletion c ->
                    recorded("cluster.set", "").with("settings", c.settings());
            case Command.ConfigureEncryption c ->
                    recorded("encryption.set", c.row().current().map(MasterId::name).orElse(""))
                            .with("encryption", c.row().required() ? "on" : "off")
                            .with("keys", c.row().keys().size())
                            .with("kit", c.row().kit().name().toLowerCase(Locale.ROOT));
            case Command.SwitchBalancer c ->
                    recorded("cluster.set", "").with("balancer", c.enabled() ? "on" : "off");
            case Command.FinalizeUpgrade c ->
                    recorded("cluster.finalize", "").with("force", c.force());
            case Command.CreateToken c ->
                    recorded("token.create", c.name())
                            .with("role", c.role().word())
                            .with("prefix", c.prefix());
            case Command.RenewToken c -> recorded("token.renew", c.name());
            case Command.RevokeToken c -> recorded("token.revoke", c.name());
            case Command.CreateHostKey c ->
                    recorded("host-key.create", c.host()).by(CSI_CONTROLLER, CSI_NODE);
            case Command.RotateHostKey c -> recorded("host-key.rotate", c.host());
            case Command.ConfirmHostKey c ->
                    recorded("host-key.confirm", c.host()).by(CSI_CONTROLLER, CSI_NODE);
            case Command.RemoveHostKey c -> recorded("host-key.remove", c.host());
            case Command.CreateJoinToken c ->
                    recorded("machine.token", c.role()).with("volumes", c.volumes());
            case Command.RevokeJoinToken c -> recorded("machine.revoke-token", c.id());
            case Command.EnrolMachine c ->
                    recorded("machine.join", c.machine().name())
                            .with("role", c.machine().role())
                            .with("replaces", c.replaces().orElse(""));
            case Command.SetHostVolumes c ->
                    recorded("machine.set", c.name()).with("volumes", c.volumes());
            case Command.RemoveMachine c -> recorded("machine.remove", c.name());
            case Command.ReplaceKeys c ->
                    recorded(
                                    "secret.replace",
                                    c.changes().stream()
                                            .map(KeyState.Change::name)
                                            .collect(Collectors.joining(",")))
                            .with("step", c.step().name().toLowerCase(Locale.ROOT));
            case Command.Reseal c -> recorded("secret.reseal", "").with("secrets", c.next().size());
            case Command.RestoreMachines c ->
                    recorded("machine.restore-list", "").with("version", c.list().version());
            case Command.ReportCertificates _ -> step(SERVER, RUNNER);
            case Command.StartOperation c ->
                    recorded("job.start", c.volume()).with("kind", c.kind()).with("id", c.id());
            case Command.CancelOperation c -> recorded("job.cancel", c.id());
            case Command.UpdateOperation _, Command.RecordRequest _ -> step();
            case Command.RecordAction c ->
                    new CommandRule(
                            c.action(),
                            c.subject(),
                            c.detail(),
                            false,
                            Set.of(RUNNER, CSI_CONTROLLER));
            case Command.RecordAudit c
                    when c.entries().stream().allMatch(AuditEntry::isRefusedAttachment) ->
                    step(SERVER);
            case Command.RecordAudit _ -> step();
            case Command.IfMatch c -> of(c.command());
            case Command.OnBehalf c -> of(c.command()).by();
        };
    }

    private boolean continues(RewriteRow next) {
        return tables.rewrites()
                .get(next.volume())
                .filter(row -> row.source().equals(next.source()))
                .isPresent();
    }

    private boolean changesSettings(VerificationRow next) {
        return !tables.table(Schema.VERIFICATIONS)
                .get(next.location())
                .map(VerificationRow::settings)
                .orElse(VerificationRow.Settings.DEFAULT)
                .equals(next.settings());
    }

    private CommandRule expiry(Command.ExpireSnapshot c) {
        String snapshot =
                Views.snapshot(tables, c.volume(), c.snapshot()).map(SnapshotRow::name).orElse("");
        CommandRule rule = recorded("snapshot.delete", name(c.volume()) + "@" + snapshot);
        return c.device().isEmpty() ? rule.often() : rule.with("for-space-on", c.device());
    }

    private CommandRule volume(String verb, VolumeId id) {
        return recorded("volume." + verb, name(id));
    }

    private CommandRule device(String verb, ServerId server, DeviceId id) {
        return recorded("device." + verb, server)
                .with(
                        "device",
                        tables.devices().get(id).map(DeviceRow::path).orElse(id.toString()));
    }

    private String schedule(long id) {
        return names(tables.schedules().get(id).map(ScheduleRow::volumes));
    }

    private String job(long id) {
        return names(tables.jobs().get(id).map(JobRow::volumes));
    }

    private String names(Optional<List<VolumeId>> volumes) {
        return volumes.orElse(List.of()).stream().map(this::name).collect(Collectors.joining(","));
    }

    private String name(VolumeId id) {
        return Views.name(tables, id);
    }
}
