package io.ashlar.metadata.catalog.audit;

import static io.ashlar.common.config.ProcessRole.CSI_CONTROLLER;
import static io.ashlar.common.config.ProcessRole.CSI_NODE;
import static io.ashlar.common.config.ProcessRole.RUNNER;
import static io.ashlar.common.config.ProcessRole.SERVER;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.metadata.api.Query;
import java.util.Set;

/**
 * Which processes may send each query. The switch has no default, so a new query needs a decision.
 */
final class QueryRules {
    private QueryRules() {}

    /** A caller without a role may send every query. */
    static Set<ProcessRole> processes(Query query) {
        return switch (query) {
            case Query.ShowVersions _,
                    Query.ShowStatus _,
                    Query.ListServers _,
                    Query.ShowVolume _,
                    Query.ReadVolume _,
                    Query.ListVolumes _,
                    Query.ReadSnapshot _,
                    Query.ReadIdentity _,
                    Query.ListHostKeys _ ->
                    Set.of(ProcessRole.values());
            case Query.Heartbeat _,
                    Query.ListMirrors _,
                    Query.ListInSyncMirrors _,
                    Query.ListOverrideCandidates _,
                    Query.SelectNeededMirrors _,
                    Query.ListNeglected _,
                    Query.ListReplanned _,
                    Query.ListUnusedLeases _,
                    Query.ShowSpace _,
                    Query.ReportSizes _,
                    Query.ReportPaths _,
                    Query.ReportClients _,
                    Query.AdmitClient _,
                    Query.ListFreezes _,
                    Query.ReadMasterKeys _,
                    Query.ShowAvoided _,
                    Query.ShowCompression _,
                    Query.ShowMaintenance _ ->
                    Set.of(SERVER);
            case Query.RunnerHeartbeat _,
                    Query.NextDrill _,
                    Query.CopyTables _,
                    Query.ListTokens _,
                    Query.ListDrills _,
                    Query.ListRemotes _ ->
                    Set.of(RUNNER);
            case Query.AwaitSnapshots _, Query.ListSources _, Query.ListPublished _ ->
                    Set.of(SERVER, RUNNER, CSI_CONTROLLER);
            case Query.ListSnapshots _,
                    Query.ListSchedules _,
                    Query.CompareSettings _,
                    Query.ListJobs _,
                    Query.ReadNews _,
                    Query.ShowVolumeUsage _,
                    Query.ListRewrites _,
                    Query.ListHolds _,
                    Query.ShowConditions _,
                    Query.ListSelectors _,
                    Query.ListStores _,
                    Query.ReadStore _,
                    Query.ListCalendars _,
                    Query.ListAppliedSchedules _,
                    Query.FindSnapshots _,
                    Query.ShowContents _,
                    Query.ListReplications _,
                    Query.ShowDeletion _,
                    Query.ShowEncryption _,
                    Query.WantReconnect _ ->
                    Set.of(RUNNER, CSI_CONTROLLER);
            case Query.NodeHeartbeat _, Query.ShowNode _, Query.ReportProblems _ ->
                    Set.of(CSI_CONTROLLER, CSI_NODE);
            case Query.ShowBalance _,
                    Query.ShowServerPaths _,
                    Query.ListOperations _,
                    Query.CountOutages _,
                    Query.ListScheduleProblems _,
                    Query.ListProtectedStores _,
                    Query.ListReceivers _,
                    Query.ListDeletedVolumes _,
                    Query.ShowUsage _,
                    Query.ShowHistory _,
                    Query.ListHostPaths _,
                    Query.ListClients _,
                    Query.WantHandover _,
                    Query.ReadOlderNewsPage _,
                    Query.ListMachines _,
                    Query.ListSecrets _,
                    Query.ReadAudit _ ->
                    Set.of();
        };
    }
}
