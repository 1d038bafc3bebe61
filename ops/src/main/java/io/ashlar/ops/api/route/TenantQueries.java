package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.EventHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers the queries of a token with a prefix, as if no other volumes existed. Where a short page
 * means the end of a list, it reads on until the page is full. It remembers which volumes are the
 * token's, so it serves one request, on one thread.
 */
final class TenantQueries {
    private static final int PAGE = 1000;

    /** Up to this many ids are looked up one by one. For more, listing the prefix is cheaper. */
    private static final int MAX_LOOKUPS = Query.ShowVolumeUsage.MAX_VOLUMES;

    private final TokenRow token;
    private final MetadataClient group;
    private final Map<VolumeId, Boolean> owned = new HashMap<>();
    private boolean listed;

    TenantQueries(TokenRow token, MetadataClient group) {
        this.token = token;
        this.group = group;
    }

    /** Answers a query that the token's role allows. One without a rule here is refused. */
    Answer answer(Query query) {
        return switch (query) {
            case Query.ShowVersions _, Query.ShowDeletion _, Query.ShowEncryption _ ->
                    group.ask(query);
            case Query.ListStores _, Query.ReadStore _ -> group.ask(query); // tenants share them
            case Query.ListProtectedStores q -> named(q.volume(), q);
            case Query.ListHostKeys q -> hostKeys(q);
            case Query.ListRewrites q -> rewrites(q);
            case Query.CompareSettings q -> replicatedSettings(q);
            case Query.ShowStatus q -> status(q);
            case Query.ListServers q -> servers(q);
            case Query.ShowUsage q -> usage(q);
            case Query.ShowHistory q -> history(q);
            case Query.ReadNews q -> events(q);
            // ReadNews includes the older events.
            case Query.ReadOlderNewsPage _ -> new Answer.News(List.of(), 0);
            case Query.ListOperations q -> operations(q);
            case Query.ListVolumes q -> volumes(q);
            case Query.ListDeletedVolumes q ->
                    group.ask(
                            new Query.ListDeletedVolumes(narrow(q.prefix()), q.after(), q.limit()));
            case Query.ShowVolume q -> volumeByName(q);
            case Query.ReadVolume q -> covered(group.ask(q), "no volume with id " + q.volume());
            case Query.ReadSnapshot q -> about(q.volume(), q);
            case Query.ReadIdentity q -> about(q.volume(), q);
            case Query.ListHostPaths q -> about(q.volume(), q);
            case Query.ShowConditions q ->
                    group.ask(new Query.ShowConditions(own(q.volumes()), q.level()));
            case Query.ListClients q -> group.ask(new Query.ListClients(own(q.volumes())));
            case Query.ShowContents q -> group.ask(new Query.ShowContents(own(q.volumes())));
            case Query.ShowCompression q -> group.ask(new Query.ShowCompression(own(q.volumes())));
            case Query.ShowVolumeUsage q -> group.ask(new Query.ShowVolumeUsage(own(q.volumes())));
            case Query.WantReconnect q -> named(q.volume(), q);
            case Query.WantHandover q -> named(q.volume(), q);
            case Query.ListSnapshots q -> snapshots(q);
            case Query.AwaitSnapshots q -> snapshotGroup(q);
            case Query.FindSnapshots q ->
                    group.ask(
                            new Query.FindSnapshots(
                                    narrow(q.prefix()), q.id(), q.after(), q.most()));
            case Query.ListSchedules q -> snapshotSchedules(q);
            case Query.ListJobs q -> backupSchedules(q);
            case Query.ListCalendars q -> calendars(q);
            case Query.ListDrills q -> drills(q);
            case Query.ListAppliedSchedules q -> about(q.volume(), q);
            case Query.ListSelectors _ -> new Answer.Selectors(List.of(), List.of(), false);
            case Query.ListReplications q -> replications(q);
            default -> throw Access.refusal(query);
        };
    }

    /** Returns the prefix of the names that have both this prefix and the token's. */
    private String narrow(String wanted) {
        return overlap(wanted).orElse(token.prefix() + "/"); // no name has a slash
    }

    private Optional<String> overlap(String wanted) {
        return token.covers(wanted)
                ? Optional.of(wanted)
                : Optional.of(token.prefix()).filter(own -> own.startsWith(wanted));
    }

    private List<VolumeId> own(List<VolumeId> volumes) {
        return select(volumes, this::owns);
    }

    private boolean owns(VolumeId volume) {
        if (!listed && owned.size() == MAX_LOOKUPS && !owned.containsKey(volume)) {
            listed = true;
            var _ = new VolumePages(this::volumes).withRetained().all(false);
        }
        return owned.computeIfAbsent(
                volume,
                _ ->
                        !listed
                                && group.findView(new Query.ReadVolume(volume))
                                        .filter(view -> token.covers(view.volume().name()))
                                        .isPresent());
    }

    private boolean ownsAll(List<VolumeId> volumes) {
        return !volumes.isEmpty() && volumes.stream().allMatch(this::owns);
    }

    private static <T> List<T> select(List<T> rows, Predicate<T> wanted) {
        return rows.stream().filter(wanted).toList();
    }

    /** Answers a query about one volume. */
    private Answer about(VolumeId volume, Query query) {
        return owns(volume)
                ? group.ask(query)
                : new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume with id " + volume);
    }

    private Answer named(String volume, Query query) {
        Access.volume(token, volume);
        return group.ask(query);
    }

    /** A former name may lead to a volume that has left the prefix. */
    private Answer volumeByName(Query.ShowVolume query) {
        String name = Access.volume(token, query.name());
        return covered(group.ask(query), "no volume '" + name + "'");
    }

    private Answer covered(Answer answer, String notFound) {
        return answer instanceof Answer.Volume(VolumeView view)
                        && !token.covers(view.volume().name())
                ? new Answer.Rejected(ErrorCode.NOT_FOUND, notFound)
                : answer;
    }

    private Answer.Volumes volumes(Query.ListVolumes query) {
        VolumeSelection wanted = query.selection();
        Answer.Volumes page =
                group.ask(
                        new Query.ListVolumes(
                                query.health(),
                                new VolumeSelection(
                                        narrow(wanted.prefix()),
                                        wanted.state(),
                                        wanted.after(),
                                        pageSize(wanted.most())),
                                query.retained()),
                        Answer.Volumes.class);
        page.volumes().forEach(row -> owned.put(row.id(), true));
        return page;
    }

    private static int pageSize(int wanted) {
        return wanted <= 0 ? PAGE : Math.min(wanted, PAGE);
    }

    /** Tells only the cluster's id. */
    private Answer status(Query.ShowStatus query) {
        if (!query.brief()) {
            Access.READ_CLUSTER.check(token);
        }
        return new Answer.Status(
                group.clusterId(),
                List.of(),
                "",
                0,
                0,
                0,
                0,
                0,
                0,
                ClusterSettings.DEFAULT,
                0,
                List.of(),
                List.of());
    }

    /**
     * Tells the servers' addresses, the rates of the token's volumes, and what blocks their copies.
     */
    private Answer servers(Query.ListServers query) {
        Answer.Servers all = group.ask(query, Answer.Servers.class);
        Map<ServerId, ServerReport> reports = new HashMap<>(all.reports());
        reports.replaceAll((_, report) ->
                new ServerReport(
                        "",
                        List.of(),
                        List.of(),
                        List.of(),
                        select(report.volumes(), use -> token.covers(use.volume())),
                        report.level(),
                        Set.of(),
                        report.load()
                                .nbd()
                                .map(ServerLoad.NONE::withNbd)
                                .orElse(ServerLoad.NONE)
                                .withUnreadable(
                                        select(
                                                report.load().unreadable(),
                                                range -> owns(range.volume())))));
        return new Answer.Servers(
                all.servers(),
                List.of(),
                List.of(),
                reports,
                all.problems().stream()
                        .filter(problem ->
                                problem.is(ProblemKind.COPY_STALLED)
                                        && token.covers(problem.subject()))
                        .map(problem -> stalledCopy(problem.subject()))
                        .toList());
    }

    /** The leader's message names the paths of devices. */
    private static Problem stalledCopy(String volume) {
        return ProblemKind.COPY_STALLED.of(
                volume,
                "a copy of volume '%s' does not advance, and is still retried: tell an administrator"
                        .formatted(volume));
    }

    private Answer usage(Query.ShowUsage query) {
        if (!query.deviceClass().isEmpty()) {
            Access.READ_CLUSTER.check(token);
        }
        String prefix =
                overlap(query.prefix()).orElseGet(() -> Access.volume(token, query.prefix()));
        Answer.SpaceUsage all =
                group.ask(
                        new Query.ShowUsage(prefix, "", query.after(), query.limit()),
                        Answer.SpaceUsage.class);
        return new Answer.SpaceUsage(List.of(), all.prefixes(), all.volumes(), all.next());
    }

    private Answer history(Query.ShowHistory query) {
        return about(query.volume().orElseThrow(() -> Access.refusal(query)), query);
    }

    private Answer events(Query.ReadNews query) {
        List<NewsRow> rows = new ArrayList<>();
        Answer.News page =
                query.from() < 0
                        ? group.ask(query, Answer.News.class)
                        : EventHistory.read(group, query.from(), PAGE);
        while (true) {
            for (NewsRow row : page.rows()) {
                if (rows.size() == pageSize(query.most())) {
                    return new Answer.News(rows, row.number());
                }
                EventVisibility.of(row, token).ifPresent(rows::add);
            }
            if (page.rows().size() < PAGE) {
                return new Answer.News(rows, page.next());
            }
            page = EventHistory.read(group, page.next(), PAGE);
        }
    }

    /** A page may be short, although another follows. */
    private Answer hostKeys(Query.ListHostKeys query) {
        Answer.HostKeyList page = group.ask(query, Answer.HostKeyList.class);
        return new Answer.HostKeyList(
                select(page.rows(), row -> token.covers(row.prefix())),
                page.next(),
                page.changes());
    }

    private Answer rewrites(Query.ListRewrites query) {
        if (query.volume().isPresent()) {
            return about(query.volume().get(), query);
        }
        Answer.Rewrites all = group.ask(query, Answer.Rewrites.class);
        return new Answer.Rewrites(
                select(all.rows(), row -> owns(row.volume())), false, all.nowMillis());
    }

    private Answer replicatedSettings(Query.CompareSettings query) {
        String name = Access.volume(token, query.name());
        return replications(new Query.ListReplications(name, "", 1)).groups().stream()
                        .anyMatch(found -> found.row().name().equals(name))
                ? group.ask(query)
                : new Answer.Rejected(
                        ErrorCode.NOT_FOUND, "there is no replication group '" + name + "'");
    }

    private Answer operations(Query.ListOperations query) {
        Answer.Operations all =
                group.ask(
                        new Query.ListOperations(query.id(), token.id()), Answer.Operations.class);
        return new Answer.Operations(
                select(all.operations(), row -> row.token() == token.id()), false, all.nowMillis());
    }

    private Answer snapshots(Query.ListSnapshots query) {
        int size = pageSize(query.most());
        List<SnapshotRow> rows = new ArrayList<>();
        Optional<SnapshotKey> after = query.after();
        while (true) {
            List<SnapshotRow> page =
                    group.ask(
                                    new Query.ListSnapshots(query.name(), after, PAGE),
                                    Answer.Snapshots.class)
                            .snapshots();
            rows.addAll(select(page, row -> owns(row.volume())));
            if (page.size() < PAGE || rows.size() >= size) {
                return new Answer.Snapshots(rows.stream().limit(size).toList());
            }
            after = Optional.of(page.getLast().key());
        }
    }

    private Answer snapshotGroup(Query.AwaitSnapshots query) {
        return new Answer.Snapshots(
                group.ask(query) instanceof Answer.Snapshots(List<SnapshotRow> rows)
                        ? select(rows, row -> owns(row.volume()))
                        : List.of());
    }

    private Answer.Schedules snapshotSchedules(Query.ListSchedules query) {
        return new Answer.Schedules(
                select(
                        group.ask(query, Answer.Schedules.class).schedules(),
                        row -> ownsAll(row.volumes())));
    }

    private Answer.Jobs backupSchedules(Query.ListJobs query) {
        Answer.Jobs all = group.ask(query, Answer.Jobs.class);
        return new Answer.Jobs(
                select(all.jobs(), row -> ownsAll(row.volumes())),
                all.runners(),
                select(all.backups(), row -> owns(row.volume())),
                all.nowMillis());
    }

    private Answer calendars(Query.ListCalendars query) {
        Map<Long, ScheduleCalendar> found =
                new HashMap<>(group.ask(query, Answer.Calendars.class).bySchedule());
        found.keySet()
                .retainAll(
                        Stream.concat(
                                        snapshotSchedules(new Query.ListSchedules())
                                                .schedules()
                                                .stream()
                                                .map(ScheduleRow::id),
                                        backupSchedules(new Query.ListJobs(List.of()))
                                                .jobs()
                                                .stream()
                                                .map(JobRow::id))
                                .collect(Collectors.toSet()));
        return new Answer.Calendars(found);
    }

    private Answer drills(Query.ListDrills query) {
        Set<Long> schedules =
                backupSchedules(new Query.ListJobs(List.of())).jobs().stream()
                        .map(JobRow::id)
                        .collect(Collectors.toSet());
        List<DrillRow> all = group.ask(query, Answer.Drills.class).drills();
        List<DrillRow> shown = new ArrayList<>(select(all, row -> schedules.contains(row.job())));
        if (query.jobs().isEmpty() && shown.size() < all.size()) {
            shown.add(activity(all));
        }
        return new Answer.Drills(shown, List.of());
    }

    /**
     * Returns a row of no schedule, which tells only whether a drill runs and when the last one
     * ended. A command needs that to keep waiting while the runners work for other tenants.
     */
    private static DrillRow activity(List<DrillRow> all) {
        boolean running = all.stream().anyMatch(row -> row.state().running());
        long ended = all.stream().mapToLong(DrillRow::endedMillis).max().orElse(0);
        JobState idle = JobState.created(0);
        return new DrillRow(
                0,
                Optional.empty(),
                running ? idle.start(1, "", 0) : idle,
                ended,
                "",
                Optional.empty());
    }

    private Answer.Replications replications(Query.ListReplications query) {
        Answer.Replications page =
                group.ask(
                        new Query.ListReplications(
                                narrow(query.prefix()), query.after(), query.most()),
                        Answer.Replications.class);
        return new Answer.Replications(
                select(
                        page.groups(),
                        found ->
                                found.members().stream()
                                        .allMatch(member -> token.covers(member.name()))),
                page.next(),
                page.cluster(),
                page.nowMillis());
    }
}
