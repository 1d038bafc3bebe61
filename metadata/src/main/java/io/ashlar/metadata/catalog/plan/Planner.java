package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Answered;
import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.HistoryRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.VersionRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.table.TablesView;

/**
 * Validates a command and turns it into an event for the Raft log, or answers it directly if it
 * changes nothing. This step is called planning.
 *
 * <p>It runs on the leader and sees only the entries that are already applied. Another command in
 * flight may invalidate the plan, so each event carries preconditions that are checked when it is
 * applied. All policy decisions are made here, and none when it is applied.
 */
public final class Planner {
    private Planner() {}

    /** Plans a command. Only reads the tables; an invalid command yields a rejection. */
    public static Plan plan(TablesView tables, LeaderView leader, Command command) {
        try {
            Plan plan = checked(tables, leader, command);
            if (plan instanceof Proposed(Event event)) {
                VersionRule.check(tables, event);
            }
            return plan;
        } catch (Refusal refusal) {
            return new Answered(refusal.answer());
        }
    }

    /** Plans a command, and refuses it if its event conflicts with a rewrite or a hold. */
    private static Plan checked(TablesView tables, LeaderView leader, Command command) {
        Plan plan = dispatch(tables, leader, command);
        return plan instanceof Proposed(Event event)
                ? Plan.unlessConflict(tables, leader, event)
                : plan;
    }

    private static Plan dispatch(TablesView tables, LeaderView leader, Command command) {
        return switch (command) {
            case Command.CreateVolume c -> VolumePlans.create(tables, leader, c);
            case Command.GrowVolume c -> VolumePlans.grow(tables, leader, c);
            case Command.ConfigureVolume c -> PolicyPlans.configure(tables, leader, c);
            case Command.PlanSnapshots c -> SnapshotPlans.plan(tables, c);
            case Command.SnapshotTaken c -> SnapshotPlans.taken(tables, c);
            case Command.RecordFreeze c -> SnapshotPlans.frozen(tables, c);
            case Command.DeleteSnapshot c -> SnapshotPlans.delete(tables, c);
            case Command.AdvanceSnapshot c -> SnapshotGroupPlans.advance(tables, c);
            case Command.GiveUpSnapshot c -> SnapshotGroupPlans.giveUp(tables, c);
            case Command.SetSelector c -> SelectorPlans.set(tables, c);
            case Command.RemoveSelector c -> SelectorPlans.remove(tables, c);
            case Command.SetStore c -> StorePlans.set(tables, c);
            case Command.ChangeVerification c -> StorePlans.verification(tables, c);
            case Command.RecordLoad c ->
                    HistoryRule.isRecorded(tables, c.row())
                            ? new Answered(new Answer.Done())
                            : new Proposed(new Event.LoadRecorded(c.row()));
            case Command.RemoveStore c -> StorePlans.remove(tables, c);
            case Command.AddReceiver c -> ReceiverPlans.add(tables, c);
            case Command.RemoveReceiver c -> ReceiverPlans.remove(tables, c);
            case Command.TestReceiver c -> ReceiverPlans.test(tables, c);
            case Command.RecordDelivery c -> ReceiverPlans.record(tables, c);
            case Command.ApplySelectors() -> SelectorPlans.apply(tables, leader);
            case Command.SetSchedule c -> SchedulePlans.set(tables, c);

            case Command.RemoveSchedule c -> SchedulePlans.remove(tables, c);
            case Command.FireSchedule c -> SchedulePlans.fire(tables, leader, c);
            case Command.ExpireSnapshot c -> SchedulePlans.expire(tables, c);

            case Command.RequestDrill c -> DrillPlans.request(tables, leader, c);
            case Command.StartDrill c -> DrillPlans.start(tables, leader, c);
            case Command.CreateDrillVolume c -> DrillPlans.createVolume(tables, leader, c);
            case Command.DeleteDrillVolume c -> DrillPlans.deleteVolume(tables, c);
            case Command.EndDrill c -> DrillPlans.end(tables, leader, c);
            case Command.ProtectJob c -> JobPlans.protect(tables, c);
            case Command.RemoveJob c -> JobPlans.remove(tables, c);
            case Command.RequestJob c -> JobPlans.request(tables, c);
            case Command.StartJob c -> JobPlans.start(tables, leader, c);
            case Command.EndJob c -> JobPlans.end(tables, c);
            case Command.RecordBackup c -> JobPlans.record(tables, c);
            case Command.ForgetBackup c -> JobPlans.forget(tables, c);
            case Command.RegisterRunner c -> JobPlans.register(tables, c);
            case Command.RemoveRunner c -> JobPlans.remove(tables, c);
            case Command.CloneSnapshot c -> ClonePlans.clone(tables, leader, c);
            case Command.OriginCopied c -> ClonePlans.copied(tables, c);
            case Command.FlattenVolume c -> ClonePlans.flatten(tables, c);
            case Command.RecordTrimmed c -> ClonePlans.trimmed(tables, c);
            case Command.PublishVolume c -> PublicationPlans.publish(tables, leader, c);
            case Command.UnpublishVolume c -> PublicationPlans.unpublish(tables, c);
            case Command.TakeVolume c -> OwnerPlans.take(tables, leader, c);
            case Command.DeleteVolume c -> DeletionPlans.delete(tables, leader, c);
            case Command.UndeleteVolume c -> DeletionPlans.undelete(tables, leader, c);
            case Command.PurgeVolume c -> DeletionPlans.purge(tables, c);
            case Command.ChangeSettings c -> SettingsPlans.change(tables, leader, c);
            case Command.CreateFromSource c -> SourcePlans.create(tables, leader, c);
            case Command.ClaimSource c -> SourcePlans.claim(tables, c);
            case Command.ReportSource c -> SourcePlans.report(tables, c);
            case Command.ChangeSource c -> SourcePlans.change(tables, c);
            case Command.AbandonSource c -> SourcePlans.abandon(tables, c);
            case Command.RemoveSource c -> SourcePlans.remove(tables, c);
            case Command.ConfigureDeletion c -> DeletionPlans.configure(tables, c);
            case Command.ConfigureEncryption c -> EncryptionPlans.configure(tables, leader, c);
            case Command.RegisterServer c -> ServerPlans.register(tables, leader, c);
            case Command.AdvertiseNvme c -> ServerPlans.advertiseNvme(tables, c);
            case Command.SetDeviceSlow c -> ServerPlans.slow(tables, c);
            case Command.ReportDevice c -> ServerPlans.report(tables, c);
            case Command.RecordFlushes c -> RollbackPlans.recordFlushes(tables, c);
            case Command.RecordIdleExtents c -> RollbackPlans.recordIdle(tables, c);
            case Command.ReportRollback c -> RollbackPlans.reportRollback(tables, c);
            case Command.RelistMirror c -> RollbackPlans.relist(tables, c);
            case Command.ExpireServer c -> ServerPlans.expire(tables, c);
            case Command.ReturnServer c -> ServerPlans.markReturned(tables, c);
            case Command.AcquireLease c -> LeasePlans.acquire(tables, leader, c);
            case Command.ReleaseLease c -> LeasePlans.release(tables, c);
            case Command.ChangeMembers c -> MemberPlans.change(c);
            case Command.OverrideInSync c -> OverridePlans.override(tables, leader, c);
            case Command.FormCluster c -> formCluster(tables, c);
            case Command.FinalizeUpgrade c -> finalizeUpgrade(tables, leader, c);
            case Command.EnterMaintenance c -> MaintenancePlans.enter(tables, leader, c);
            case Command.ExitMaintenance c -> MaintenancePlans.exit(tables, c);
            case Command.ExpireMaintenance c -> MaintenancePlans.expire(tables, c);
            case Command.DrainServer c -> ServerPlans.drain(tables, leader, c);
            case Command.RemoveServer c -> RemovalPlans.server(tables, leader, c);
            case Command.SetDeviceClass c -> ServerPlans.setClass(tables, leader, c);
            case Command.RemoveDevice c -> RemovalPlans.device(tables, c);
            case Command.PlanMirrors c -> MirrorPlans.plan(tables, c);
            case Command.MoveMirrors c -> MirrorPlans.move(tables, leader, c);
            case Command.DrainDevice c -> MirrorPlans.drain(tables, leader, c);
            case Command.RenameVolume c -> NamingPlans.rename(tables, leader, c);
            case Command.SetRemote c -> RemotePlans.set(tables, c);
            case Command.RemoveRemote c -> RemotePlans.remove(tables, c);
            case Command.ReportRemote c -> RemotePlans.report(tables, c);
            case Command.CreateReplication c -> ReplicationPlans.create(tables, leader, c);
            case Command.ConfigureReplication c -> ReplicationPlans.configure(tables, c);
            case Command.DeleteReplication c -> ReplicationPlans.delete(tables, c);
            case Command.ChangeRole c -> RolePlans.change(tables, c);
            case Command.ServePeer c -> RolePlans.serve(tables, leader, c);
            case Command.AdvanceReplication c -> ReplicationPlans.advance(tables, leader, c);
            case Command.CreateHostKey c -> HostKeyPlans.create(tables, leader, c);
            case Command.RotateHostKey c -> HostKeyPlans.rotate(tables, c);
            case Command.ConfirmHostKey c -> HostKeyPlans.confirm(tables, leader, c);
            case Command.RemoveHostKey c -> HostKeyPlans.remove(tables, c);
            case Command.AdoptIdentity c -> NamingPlans.adopt(tables, c);
            case Command.DropPoints c -> PointSpacePlans.drop(tables, c);
            case Command.AddToReplication c -> GroupVolumePlans.add(tables, c);
            case Command.MatchVolumes c -> GroupVolumePlans.match(tables, c);
            case Command.ReportPeriod c -> RemotePlans.reportPeriod(tables, c);
            case Command.RecordPeerSettings c -> RemotePlans.recordSettings(tables, c);
            case Command.RecordIdle c -> ReplicationPlans.idle(tables, c);
            case Command.LabelSnapshot c -> NamingPlans.label(tables, c);
            case Command.SetLabels c -> NamingPlans.label(tables, c);
            case Command.CreateToken c -> TokenPlans.create(tables, leader, c);
            case Command.RenewToken c -> TokenPlans.renew(tables, leader, c);
            case Command.RevokeToken c -> TokenPlans.revoke(tables, c);
            case Command.IfMatch c -> ifMatch(tables, c, checked(tables, leader, c.command()));
            case Command.OnBehalf c ->
                    DelegationPlans.plan(
                            tables, leader, c, inner -> checked(tables, leader, inner));
            case Command.RecordRequest _, Command.StartOperation _ ->
                    throw Refusal.invalid("this command needs an API token");
            case Command.RecordAction _, Command.RecordAudit _ ->
                    // The log entry gets the records, and this event changes nothing.
                    tables.version() == ClusterVersion.V0_3_0
                            ? Plan.DONE
                            : new Proposed(new Event.RequestRecorded(RequestResult.DONE));
            case Command.CancelOperation c -> OperationPlans.cancel(tables, leader, c);
            case Command.UpdateOperation c -> OperationPlans.update(tables, leader, c);
            case Command.StartRewrite c -> RewritePlans.start(tables, leader, c);
            case Command.UpdateRewrite c -> RewritePlans.update(tables, leader, c);
            case Command.EndRewrite c -> RewritePlans.end(tables, c);
            case Command.HoldSnapshot c -> HoldPlans.hold(tables, leader, c);
            case Command.ReleaseHold c -> HoldPlans.release(tables, c);
            case Command.RestoreMachines c -> MachinePlans.restore(tables, c);
            case Command.CreateJoinToken c ->
                    MachinePlans.createToken(tables, leader.clockMillis(), c);
            case Command.RevokeJoinToken c -> MachinePlans.revokeToken(tables, c);
            case Command.EnrolMachine c -> MachinePlans.enrol(tables, leader.clockMillis(), c);
            case Command.SetHostVolumes c -> MachinePlans.setVolumes(tables, c);
            case Command.RemoveMachine c -> MachinePlans.remove(tables, c);
            case Command.ReplaceKeys c -> MachinePlans.replaceKeys(tables, c);
            case Command.Reseal c -> MachinePlans.reseal(tables, c);
            case Command.ExpireRequests c -> new Proposed(new Event.RequestsExpired(c.requests()));
            case Command.ReportCertificates c -> MachinePlans.reportCertificates(tables, leader, c);
            case Command.SwitchBalancer c -> MirrorPlans.switchBalancer(tables, c);
            case Command.Configure c ->
                    tables.cluster().settings().equals(c.settings())
                            ? Plan.DONE
                            : new Proposed(new Event.SettingsChanged(c.settings()));
        };
    }

    private static Plan formCluster(TablesView tables, Command.FormCluster c) {
        if (tables.cluster().id().isEmpty()) {
            return new Proposed(
                    new Event.ClusterFormed(c.cluster(), ClusterVersion.LATEST.level()));
        }
        if (tables.cluster().id().get().equals(c.cluster())) {
            return Plan.DONE;
        }
        throw Refusal.conflict("the cluster is " + tables.cluster().id().get() + " already");
    }

    private static Plan finalizeUpgrade(
            TablesView tables, LeaderView leader, Command.FinalizeUpgrade c) {
        if (tables.version() == ClusterVersion.LATEST) {
            return Plan.DONE;
        }
        VersionRule.checkUpgraded(tables, leader, c.force());
        return new Proposed(new Event.VersionRaised(ClusterVersion.LATEST.level()));
    }

    /** Makes the plan of a command depend on a volume's version. */
    private static Plan ifMatch(TablesView tables, Command.IfMatch c, Plan inner) {
        if (inner instanceof Plan.Answered(Answer answer)
                && (answer instanceof Answer.Rejected || hasKey(c.command()))) {
            return inner;
        }
        VolumeVersion version = VolumeVersion.of(Views.namedOrRetained(tables, c.volume()));
        if (!c.tags().contains(version.tag())) {
            throw Refusal.conflict(
                    "volume '%s' has changed, and now has the ETag %s"
                            .formatted(c.volume(), version.tag()));
        }
        return inner instanceof Plan.Proposed(Event change)
                ? new Plan.Proposed(new Event.Conditional(version, change))
                : inner;
    }

    /** Such a command succeeds without an event only when it is repeated. */
    private static boolean hasKey(Command command) {
        return command instanceof Command.OnBehalf c && c.key().isPresent();
    }
}
