package io.ashlar.ops.api.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.TestCalls;
import io.ashlar.ops.testing.FaultyClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requires a decision for each new command: may a token send it? */
class RelayRulesTest {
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
            RecordBackup RecordFlushes RecordIdle RecordIdleExtents RecordPeerSettings
            RecordRequest RecordTrimmed RegisterRunner RegisterServer ReleaseHold ReleaseLease
            RelistMirror RemoveDevice RemoveMachine RemoveRemote RemoveRunner RemoveServer
            RemoveStore ReportCertificates ReportDevice ReportPeriod ReportRemote ReportRollback
            RestoreMachines ReturnServer RevokeJoinToken RevokeToken ServePeer
            SetDeviceClass SetDeviceSlow SetHostVolumes SetRemote SetStore SnapshotTaken
            StartDrill StartJob StartOperation StartRewrite SwitchBalancer UpdateOperation
            UpdateRewrite
            RenewToken ConfirmHostKey CreateHostKey RemoveHostKey RotateHostKey
            AddReceiver RecordDelivery RemoveReceiver TestReceiver
            AbandonSource ChangeSource ClaimSource CreateFromSource RemoveSource ReportSource
            """;

    private final Call call = TestCalls.anonymous(new FaultyClient());
    private final ApiSettings settings =
            new ApiSettings(Optional.empty(), Map.of(), Optional.empty());

    @Test
    void everyCommandIsAllowedOrListedAsRefused() {
        assertRefused(
                REFUSED_COMMANDS,
                Command.class,
                new RelayedCommands(call, call.cluster(), settings).rules());
    }

    private static <T> void assertRefused(String names, Class<T> kind, RelayRules<T> rules) {
        List<String> refused = List.of(names.split("\\s+", -1));
        assertEquals(
                List.of(),
                Stream.of(kind.getPermittedSubclasses())
                        .filter(type ->
                                rules.allows(type) == refused.contains(type.getSimpleName()))
                        .map(Class::getSimpleName)
                        .sorted()
                        .toList(),
                "either give each a rule, or list it here as refused");
    }
}
