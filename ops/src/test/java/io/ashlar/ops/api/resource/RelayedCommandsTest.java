package io.ashlar.ops.api.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.SampleRequests;
import io.ashlar.ops.api.route.TestCalls;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requires a decision for each new command: may a token send it? */
class RelayedCommandsTest {
    private static final String REFUSED_COMMANDS =
            """
            AcquireLease AddToReplication AdoptIdentity AdvanceReplication AdvanceSnapshot
            AdvertiseNvme ChangeMembers ChangeRole Configure ConfigureDeletion
            ConfigureReplication CreateDrillVolume CreateJoinToken
            CreateReplication CreateToken DeleteDrillVolume DeleteReplication DropPoints EndDrill
            EndJob EndRewrite EnrolMachine ExpireMaintenance ExpireRequests ExpireServer
            ExpireSnapshot
            FireSchedule FormCluster GiveUpSnapshot HoldSnapshot MatchVolumes
            MoveMirrors OnBehalf OriginCopied OverrideInSync PlanMirrors
            ForgetBackup RecordBackup RecordFlushes RecordFreeze RecordIdle RecordIdleExtents RecordPeerSettings
            RecordAction RecordAudit ConfigureEncryption
            RecordRequest RecordTrimmed RegisterRunner RegisterServer ReleaseHold ReleaseLease
            RelistMirror RemoveDevice RemoveMachine RemoveRemote RemoveRunner RemoveServer
            RemoveStore ReportCertificates ReportDevice ReportPeriod ReportRemote ReportRollback
            RestoreMachines ReturnServer RevokeJoinToken RevokeToken ServePeer
            SetDeviceClass SetDeviceSlow SetHostVolumes SetRemote SetStore SnapshotTaken
            StartDrill StartJob StartOperation StartRewrite SwitchBalancer TakeVolume UpdateOperation
            UpdateRewrite
            RenewToken ConfirmHostKey CreateHostKey RemoveHostKey RotateHostKey
            ChangeVerification RecordLoad
            ReplaceKeys Reseal AddReceiver RecordDelivery RemoveReceiver TestReceiver
            AbandonSource ChangeSource ClaimSource CreateFromSource RemoveSource ReportSource
            """;

    private final Call call = TestCalls.anonymous(MemoryCluster.takingSnapshots());
    private final ApiSettings settings =
            new ApiSettings(Optional.empty(), Map.of(), Optional.empty());

    @Test
    void everyCommandIsAllowedOrListedAsRefused() {
        assertEquals(
                Stream.of(REFUSED_COMMANDS.strip().split("\\s+")).sorted().toList(),
                new SampleRequests("db", new VolumeId(1))
                        .all(Command.class).stream()
                                .filter(this::hasNoRule)
                                .map(command -> command.getClass().getSimpleName())
                                .sorted()
                                .toList(),
                "either give each a rule, or list it here as refused");
    }

    private boolean hasNoRule(Command command) {
        try {
            var _ = new RelayedCommands(call, call.cluster(), settings).submit(command);
            return false;
        } catch (StorageException e) {
            return String.valueOf(e.getMessage())
                    .contains("does not accept the request " + command.getClass().getSimpleName());
        }
    }
}
