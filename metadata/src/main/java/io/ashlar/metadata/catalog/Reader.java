package io.ashlar.metadata.catalog;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.audit.AuditLog;
import io.ashlar.metadata.catalog.balance.BalanceStatus;
import io.ashlar.metadata.catalog.health.AbsentOwners;
import io.ashlar.metadata.catalog.health.BackupProblems;
import io.ashlar.metadata.catalog.health.EncryptionReminders;
import io.ashlar.metadata.catalog.health.Health;
import io.ashlar.metadata.catalog.health.HostHealth;
import io.ashlar.metadata.catalog.health.Problems;
import io.ashlar.metadata.catalog.health.ReplicationHealth;
import io.ashlar.metadata.catalog.health.ScheduleProblems;
import io.ashlar.metadata.catalog.history.OlderClusterEvents;
import io.ashlar.metadata.catalog.query.CoordinatorWork;
import io.ashlar.metadata.catalog.query.HistoryLists;
import io.ashlar.metadata.catalog.query.JobLists;
import io.ashlar.metadata.catalog.query.LargestUsers;
import io.ashlar.metadata.catalog.query.MaintenanceProgress;
import io.ashlar.metadata.catalog.query.MirrorLists;
import io.ashlar.metadata.catalog.query.OperationLists;
import io.ashlar.metadata.catalog.query.ReplicatedSettings;
import io.ashlar.metadata.catalog.query.SelectorLists;
import io.ashlar.metadata.catalog.query.ServerSpace;
import io.ashlar.metadata.catalog.query.SnapshotLists;
import io.ashlar.metadata.catalog.query.SubsystemLists;
import io.ashlar.metadata.catalog.query.UsageLists;
import io.ashlar.metadata.catalog.query.VolumeLists;
import io.ashlar.metadata.catalog.rules.ClientLists;
import io.ashlar.metadata.catalog.rules.CopyBudgetRule;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.FreezeRule;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.IdentityRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.catalog.rules.ProtectionRule;
import io.ashlar.metadata.catalog.rules.ReceiverRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.SealedRule;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.StoreRule;
import io.ashlar.metadata.catalog.rules.TokenRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Answers queries from the tables. */
public final class Reader {

    /** The maximum number of cluster events in one answer. */
    private static final int MAX_CLUSTER_EVENTS = 1000;

    private Reader() {}

    /**
     * Answers a query. For a heartbeat, the caller also renews the session and adds handovers,
     * reconnects and the notice.
     */
    public static Answer answer(TablesView tables, GroupState group, Query query) {
        return answer(tables, group, Set::of, query);
    }

    /**
     * Answers a query in a group whose peers may be down.
     *
     * @param peersDown supplies the peers that do not answer the leader, as {@code id@host:port}
     */
    public static Answer answer(
            TablesView tables, GroupState group, Supplier<Set<String>> peersDown, Query query) {
        try {
            return dispatch(tables, group, peersDown, query);
        } catch (Refusal refusal) {
            return refusal.answer();
        }
    }

    private static Answer dispatch(
            TablesView tables, GroupState group, Supplier<Set<String>> peersDown, Query query) {
        return switch (query) {
            case Query.ShowConditions q -> new Health(tables, group.view(), peersDown.get()).of(q);
            case Query.CountOutages() ->
                    HealthStatus.of(tables, group, peersDown.get()).health().outages();
            case Query.ListVolumes q -> VolumeLists.answer(tables, group.view(), q);
            case Query.ShowVolume q -> volume(tables, q);
            case Query.ReadVolume q ->
                    Views.volume(tables, q.volume())
                            .<Answer>map(Answer.Volume::new)
                            .orElseThrow(() -> Refusal.notFound("no volume with id " + q.volume()));
            case Query.ReadSnapshot q ->
                    new Answer.Snapshots(
                            Views.snapshot(tables, q.volume(), q.snapshot()).stream().toList());
            case Query.ShowDeletion() -> new Answer.Deletion(DeletionRule.settings(tables));
            case Query.ShowEncryption() -> new Answer.Encryption(EncryptionRule.shown(tables));
            case Query.ReadMasterKeys() -> new Answer.Encryption(EncryptionRule.row(tables));
            case Query.ListDeletedVolumes q -> VolumeLists.answer(tables, q);
            case Query.ListSnapshots q -> SnapshotLists.answer(tables, q);
            case Query.ShowCompression q -> SettingsRule.answer(tables, q);
            case Query.ListReplications q ->
                    ReplicationRule.answer(
                            tables,
                            q,
                            group.view().clockMillis(),
                            new ReplicationHealth(new Health(tables, group.view(), Set.of()))::of);
            case Query.ListHostKeys q -> HostKeyRule.list(tables, q);
            case Query.ReadIdentity q ->
                    new Answer.Identity(IdentityRule.adopted(tables, q.volume()));
            case Query.CompareSettings q -> ReplicatedSettings.answer(tables, q);
            case Query.ListRemotes _ -> ReplicationRule.remotes(tables);
            case Query.FindSnapshots q -> SnapshotLists.find(tables, q);
            case Query.ListPublished q -> SubsystemLists.answer(tables, q);
            case Query.ListHostPaths q -> new HostHealth(tables, group.view()).of(q);
            case Query.ShowServerPaths q -> new HostHealth(tables, group.view()).of(q);
            case Query.AwaitSnapshots q -> SnapshotGroups.answer(tables, q.group());
            case Query.ListSecrets q -> SealedRule.list(tables, q);
            case Query.ListMachines _ -> MachineRule.answer(tables, group.clockMillis());
            case Query.ListTokens() ->
                    TokenRule.answer(tables, tables.tokens().rows(), group.clockMillis());
            case Query.ListOperations q -> OperationLists.answer(tables, group.clockMillis(), q);
            case Query.ListRewrites q -> RewriteRule.answer(tables, q, group.clockMillis());
            case Query.ListHolds q ->
                    new Answer.Holds(HoldRule.at(tables, group.clockMillis()).list(q.volume()));
            case Query.ShowVersions() -> Answer.Versions.of(tables.version());
            case Query.ListSchedules() -> new Answer.Schedules(tables.schedules().rows());
            case Query.ListSelectors q -> SelectorLists.answer(tables, q);
            case Query.ListScheduleProblems q -> ScheduleProblems.answer(tables, group.view(), q);
            case Query.ShowBalance q -> BalanceStatus.answer(tables, group.view(), q);
            case Query.ListJobs q -> JobLists.answer(tables, group.view(), q);
            case Query.ListCalendars q -> VolumeSchedules.answer(tables, q);
            case Query.ListStores _ -> StoreRule.list(tables, group.clockMillis());
            case Query.ListSources q -> SourceRule.list(tables, q);
            case Query.ListReceivers() -> ReceiverRule.list(tables);
            case Query.ReadStore q ->
                    new Answer.NamedStores(
                            tables.table(Schema.STORES).get(q.name()).stream().toList(),
                            List.of(),
                            group.clockMillis());
            case Query.ListProtectedStores q ->
                    new Answer.Stores(ProtectionRule.stores(tables, q.volume()));
            case Query.ListAppliedSchedules q ->
                    new Answer.AppliedSchedules(VolumeSchedules.applied(tables, q.volume()));
            case Query.ListDrills q -> JobLists.answer(tables, q);
            case Query.NextDrill q -> JobLists.answer(tables, q, group.clockMillis());
            case Query.RunnerHeartbeat q -> JobLists.answer(tables, group.view(), q);
            case Query.ListServers q -> servers(tables, group, q.details());
            case Query.ShowSpace q -> ServerSpace.answer(tables, group.view(), q.server());
            case Query.ShowUsage q -> UsageLists.answer(tables, group.view(), q);
            case Query.ShowHistory q -> HistoryLists.answer(tables, group.view(), q);
            case Query.ShowContents q -> UsageLists.answer(tables, group.view(), q);
            case Query.ShowVolumeUsage q -> UsageLists.answer(tables, group.view(), q);
            case Query.ShowAvoided() -> new Answer.Avoidance(group.view().avoided());
            case Query.ListClients q -> ClientLists.answer(tables, group.view(), q);
            case Query.ListFreezes() -> FreezeRule.list(tables);
            case Query.AdmitClient _,
                    Query.ReportSizes _,
                    Query.ReportPaths _,
                    Query.ReportClients _,
                    Query.ReportProblems _ ->
                    new Answer.Done(); // the caller records it
            case Query.NodeHeartbeat _, Query.ShowNode _ ->
                    new Answer.NodeState(0, List.of()); // only the leader's memory has more
            case Query.ShowMaintenance q ->
                    MaintenanceProgress.answer(tables, group.view(), q.server());
            case Query.ListMirrors q -> MirrorLists.answer(tables, q);
            case Query.ListInSyncMirrors q -> MirrorLists.inSync(tables, q);
            case Query.ListOverrideCandidates q -> MirrorLists.candidates(tables, q);
            case Query.SelectNeededMirrors q -> MirrorLists.needed(tables, group.view(), q);
            case Query.ListNeglected(ServerId server) ->
                    new Answer.Volumes(
                            CoordinatorWork.needingCoordinator(tables, group.view(), server));
            case Query.WantHandover wanted -> Handovers.plan(tables, group.observed(), wanted);
            case Query.WantReconnect wanted ->
                    Reconnects.plan(tables, group.observed().reports(), wanted);
            case Query.ListReplanned(ServerId server) ->
                    new Answer.Volumes(CoordinatorWork.replanned(tables, server));
            case Query.ListUnusedLeases(ServerId server) ->
                    new Answer.Volumes(CoordinatorWork.withUnusedLeases(tables, server));
            case Query.ReadOlderNewsPage(long from, int most) ->
                    OlderClusterEvents.page(tables, from, most);
            case Query.ReadNews q -> news(tables, q);
            case Query.ReadAudit q -> AuditLog.read(tables, q);
            case Query.CopyTables _ -> {
                List<TableRow> rows = new ArrayList<>();
                TableCopy.read(tables, rows::add);
                yield new Answer.TablePart(rows, true);
            }
            case Query.ShowStatus q -> status(tables, group, peersDown, q.brief());
            case Query.Heartbeat h -> {
                Optional<ServerRow> row = tables.servers().get(h.server());
                boolean registered = row.filter(r -> r.nonce() == h.nonce()).isPresent();
                String warning =
                        row.filter(r -> group.observed().cutOff().contains(r.id()))
                                .flatMap(r -> new Problems(tables, group.view()).unreached(r))
                                .map(Problem::message)
                                .orElse("");
                yield new Answer.Heard(
                        registered,
                        group.sessionTerm(),
                        List.of(),
                        CopyBudgetRule.share(tables, group.observed().reports(), h.server()),
                        warning,
                        CoordinatorWork.withPlannedSnapshots(tables, h.server()),
                        List.of(),
                        Optional.empty());
            }
        };
    }

    private static Answer volume(TablesView tables, Query.ShowVolume q) {
        Optional<VolumeId> export =
                q.former()
                        ? tables.table(Schema.FORMER_NAMES)
                                .get(q.name())
                                .or(() -> DrillRule.volume(tables, q.name()))
                        : Optional.empty();
        if (export.isPresent()) {
            return Views.answer(tables, export.get());
        }
        VolumeRow row =
                q.retained()
                        ? Views.namedOrRetained(tables, q.name())
                        : Views.named(tables, q.name());
        return Views.answer(tables, row.id());
    }

    private static Answer servers(TablesView tables, GroupState group, boolean details) {
        List<DeviceRow> devices = tables.devices().rows();
        return new Answer.Servers(
                tables.servers().rows(),
                devices,
                devices.stream().map(device -> Views.usage(tables, device.id())).toList(),
                details ? group.observed().reports() : Map.of(),
                details ? problems(tables, group.observed()) : List.of());
    }

    /** Returns the problems of servers and schedules. */
    public static List<Problem> problems(TablesView tables, LeaderView leader) {
        return new Problems(tables, leader)
                .ofServersAndSchedules(device -> LargestUsers.describe(tables, leader, device));
    }

    private static Answer news(TablesView tables, Query.ReadNews q) {
        NewsRange range = tables.newsRange();
        long from = Math.max(range.first(), q.from() < 0 ? range.next() + q.from() : q.from());
        int most = Math.clamp(q.most(), 0, MAX_CLUSTER_EVENTS);
        List<NewsRow> rows = new ArrayList<>();
        for (long i = from; i < range.next() && rows.size() < most; i++) {
            rows.add(tables.news().require(i));
        }
        return new Answer.News(rows, from + rows.size());
    }

    private static Answer status(
            TablesView tables, GroupState group, Supplier<Set<String>> peersDown, boolean brief) {
        Optional<ClusterId> cluster = tables.cluster().id();
        if (cluster.isEmpty()) {
            return new Answer.Rejected(ErrorCode.UNAVAILABLE, "the cluster is not formed yet");
        }
        if (brief) {
            return new Answer.Status(
                    cluster.get(),
                    group.peers(),
                    group.leader(),
                    group.appliedIndex(),
                    0,
                    0,
                    0,
                    0,
                    0,
                    tables.cluster().settings(),
                    0,
                    List.of(),
                    List.of());
        }

        Problems problems = new Problems(tables, group.view());
        HealthStatus found = HealthStatus.of(tables, group, peersDown.get());
        Function<DeviceId, String> users =
                device -> LargestUsers.describe(tables, group.view(), device);
        return new Answer.Status(
                cluster.get(),
                group.peers(),
                group.leader(),
                group.appliedIndex(),
                tables.tally().volumes(),
                tables.servers().rows().size(),
                Views.liveServers(tables).size(),
                found.extentsBelowPolicy(),
                found.shortage().moving(),
                tables.cluster().settings(),
                found.health().degraded().size(),
                Stream.concat(
                                problems.ofServersAndSchedules(users).stream(),
                                found.health().problems(users).stream())
                        .toList(),
                Stream.of(
                                BackupProblems.reminders(tables, group.view()).stream(),
                                EncryptionReminders.of(tables, group.view()).stream(),
                                AbsentOwners.reminder(tables, group.view()).stream())
                        .flatMap(reminders -> reminders)
                        .toList());
    }
}
