package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Lists the catalog commands that each command of the command line submits. {@code PairsTest} in
 * the metadata module runs each of those against every long operation. A command that reads a
 * snapshot or rewrites a volume for a long time also needs a {@code LongOperation} there.
 */
class CatalogCommandsTest {

    /** Each line has a command, a colon, and its catalog commands. */
    private static final String SUBMITTING =
            """
            volume clone: PlanSnapshots CloneSnapshot DeleteSnapshot
            volume create: CreateVolume DeleteVolume
            volume delete: DeleteVolume
            volume undelete: UndeleteVolume
            volume purge: PurgeVolume
            volume protect: ChangeSettings
            volume unprotect: ChangeSettings
            source move: ChangeSource
            source skip-unreadable: ChangeSource
            source abandon: AbandonSource RemoveSource SetLabels
            volume flatten: FlattenVolume
            volume grow: GrowVolume
            volume import: CreateFromSource ChangeSettings DeleteVolume RemoveSource StartRewrite UpdateRewrite EndRewrite PlanSnapshots DeleteSnapshot SetLabels
            volume label: SetLabels
            volume override: OverrideInSync
            resume: OverrideInSync
            volume publish: PublishVolume
            volume rekey: ConfigureVolume
            volume rename: RenameVolume
            volume set: ConfigureVolume SetLabels ChangeSettings
            volume unpublish: UnpublishVolume
            release: UnpublishVolume
            snapshot clone: CloneSnapshot DeleteVolume
            snapshot create: PlanSnapshots DeleteSnapshot
            snapshot delete: DeleteSnapshot
            snapshot label: LabelSnapshot
            snapshot revert: StartRewrite UpdateRewrite EndRewrite PlanSnapshots DeleteSnapshot
            snapshot schedule: SetSchedule
            snapshot unschedule: RemoveSchedule
            backup delete: ForgetBackup
            backup create: PlanSnapshots HoldSnapshot RecordBackup ReleaseHold DeleteSnapshot
            backup restore: CreateFromSource RemoveSource StartRewrite UpdateRewrite EndRewrite PlanSnapshots DeleteSnapshot CreateVolume DeleteVolume SetLabels ConfigureVolume SetSchedule ProtectJob AdoptIdentity ChangeSettings
            backup restore-all: CreateFromSource RemoveSource StartRewrite UpdateRewrite EndRewrite CreateVolume DeleteVolume SetLabels ConfigureVolume SetSchedule ProtectJob AdoptIdentity ChangeSettings SetSelector ApplySelectors Configure ConfigureDeletion CreateToken RenewToken AddReceiver
            backup drill: RequestDrill
            backup run: RequestJob
            backup schedule: SetSchedule ProtectJob
            backup unschedule: RemoveJob
            store add: SetStore
            store copy: RecordBackup ChangeVerification SetSchedule ProtectJob RemoveJob SetSelector RemoveSelector ApplySelectors
            notify add: AddReceiver RemoveReceiver
            notify test: TestReceiver
            notify remove: RemoveReceiver
            store set: SetStore
            store confirm: SetStore
            store verification: ChangeVerification
            backup verify: ChangeVerification
            backup repair: ChangeVerification
            store remove: RemoveStore
            rewrite abandon: StartRewrite EndRewrite
            rewrite finish: StartRewrite UpdateRewrite EndRewrite PlanSnapshots DeleteSnapshot SetLabels
            rewrite undo: StartRewrite UpdateRewrite EndRewrite DeleteSnapshot DeleteVolume SetLabels
            hold release: ReleaseHold
            host-key create: CreateHostKey
            host-key rotate: RotateHostKey
            host-key confirm: ConfirmHostKey
            host-key remove: RemoveHostKey
            agent: RestoreMachines EnrolMachine CreateHostKey
            init: RestoreMachines CreateJoinToken
            join: DrainServer DrainDevice RemoveDevice ExitMaintenance RemoveServer
            machine token: CreateJoinToken
            machine revoke-token: RevokeJoinToken
            machine set: SetHostVolumes
            secret replace: ReplaceKeys Reseal RevokeJoinToken
            secret reseal: Reseal
            machine remove: RemoveMachine DrainServer RemoveServer ReplaceKeys Reseal RevokeJoinToken
            cluster restart: EnterMaintenance ExitMaintenance
            job cancel: CancelOperation
            server drain: DrainServer
            server maintenance enter: EnterMaintenance
            server maintenance exit: ExitMaintenance
            server remove: RemoveServer
            server undrain: DrainServer
            device drain: DrainDevice
            device remove: RemoveDevice
            device set-class: SetDeviceClass
            device undrain: DrainDevice
            mirror move: MoveMirrors
            cluster finalize: FinalizeUpgrade
            settings: Configure SwitchBalancer ConfigureDeletion ConfigureEncryption
            encryption confirm: ConfigureEncryption
            encryption import: ConfigureEncryption
            dev: CreateVolume
            train: CreateVolume
            token create: CreateToken RenewToken
            token renew: RenewToken
            token revoke: RevokeToken
            volume export: PlanSnapshots HoldSnapshot ReleaseHold DeleteSnapshot
            remote add: SetRemote
            remote set: SetRemote
            remote remove: RemoveRemote
            replication create: CreateReplication
            replication add: AddToReplication
            replication set: ConfigureReplication
            replication delete: DeleteReplication
            replication test: CloneSnapshot DeleteVolume
            replication demote: ChangeRole
            replication promote: ChangeRole
            replication rejoin: ChangeRole
            runner: ChangeVerification RegisterRunner RemoveRunner RecordBackup EndJob StartDrill CreateDrillVolume DeleteDrillVolume EndDrill ReportCertificates ReportRemote CreateReplication AdvanceReplication MatchVolumes RecordPeerSettings AdoptIdentity SetSchedule ProtectJob
            api: OnBehalf IfMatch RecordRequest StartOperation UpdateOperation ServePeer ReportPeriod
            csi: CreateVolume CloneSnapshot GrowVolume ConfigureVolume DeleteVolume PublishVolume UnpublishVolume PlanSnapshots DeleteSnapshot
            csi-failover: UnpublishVolume
            attach: TakeVolume UnpublishVolume RecordFreeze
            relay: TakeVolume UnpublishVolume RecordFreeze
            """;

    /**
     * These submit no catalog command but an audit record, although the servers that they use or
     * start may.
     */
    private static final String NOT_SUBMITTING =
            """
            volume etag, volume handover, volume list, volume reconnect, volume show,
            mount, unmount, machine list, machine tokens, machine adopt, cluster shutdown, cluster start,
            csi-share, secret list, host-key list, host-key show, backup serve, source list, source wait,
            snapshot diff, snapshot list, snapshot mark, snapshot schedules,
            notify list, store kit, store list, store rewind, store show, login, logout, support-bundle,
            backup claims, backup list, backup prune, backup release,
            backup schedules, backup tables, rewrite list, hold list, job list,
            bench, detach, server list, status, explain, doctor, events, audit,
            encryption show, encryption kit, top, df, safety, console,
            device adopt, device describe, device export, device grow, device inspect, device replace,
            device verify, balance, token list, metadata add, metadata check, metadata export,
            metadata import, metadata override, metadata readdress, metadata rebuild,
            metadata remove, metadata transfer, config check, config example,
            config init, completion, names, remote list, replication list, replication show
            """;

    static Stream<String> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().substring("ashlar ".length()))
                : command.getSubcommands().values().stream().flatMap(CatalogCommandsTest::leaves);
    }

    @Test
    void everyCommandIsListedOnce() {
        List<String> listed =
                Stream.concat(
                                SUBMITTING
                                        .lines()
                                        .map(line -> line.substring(0, line.indexOf(':'))),
                                Stream.of(NOT_SUBMITTING.split(",")).map(String::strip))
                        .sorted()
                        .toList();

        assertEquals(leaves(OptionsPage.ashlar()).distinct().sorted().toList(), listed);
    }

    @Test
    void everyListedCatalogCommandExists() {
        Set<String> unknown =
                SUBMITTING
                        .lines()
                        .flatMap(
                                line -> Stream.of(line.substring(line.indexOf(':') + 2).split(" ")))
                        .collect(Collectors.toCollection(TreeSet::new));
        Stream.of(Command.class.getPermittedSubclasses())
                .map(Class::getSimpleName)
                .forEach(unknown::remove);

        assertEquals(Set.of(), unknown);
    }
}
