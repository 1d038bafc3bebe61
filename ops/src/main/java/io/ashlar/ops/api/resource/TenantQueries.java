package io.ashlar.ops.api.resource;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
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
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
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
 * Answers one query of a token with a prefix, as if no other volumes existed. Where a short page
 * means the end of a list, it reads on until the page is full.
 */
final class TenantQueries {
    private static final int PAGE = 1000;

    /** Up to this many ids are looked up one by one. For more, listing the prefix is cheaper. */
    private static final int MAX_LOOKUPS = Query.ShowVolumeUsage.MAX_VOLUMES;

    private final Call call;
    private final Map<VolumeId, Boolean> owned = new HashMap<>();
    private boolean listed;

    TenantQueries(Call call) {
        this.call = call;
    }

    /** Returns the prefix of the names that have both this prefix and the token's. */
    String narrow(String wanted) {
        return ListFilters.prefix(call, wanted)
                .orElse(call.token().prefix() + "/"); // no name has a slash
    }

    List<VolumeId> own(List<VolumeId> volumes) {
        return select(volumes, this::owns);
    }

    private boolean owns(VolumeId volume) {
        if (!listed && owned.size() == MAX_LOOKUPS && !owned.containsKey(volume)) {
            listed = true;
            new VolumePages(this::volumes)
                    .withRetained()
                    .all(false)
                    .volumes()
                    .forEach(row -> owned.put(row.id(), true));
        }
        return owned.computeIfAbsent(
                volume,
                _ ->
                        !listed
                                && call.cluster()
                                        .findView(new Query.ReadVolume(volume))
                                        .filter(view -> call.sees(view.volume().name()))
                                        .isPresent());
    }

    private boolean ownsAll(List<VolumeId> volumes) {
        return !volumes.isEmpty() && volumes.stream().allMatch(this::owns);
    }

    private static <T> List<T> select(List<T> rows, Predicate<T> wanted) {
        return rows.stream().filter(wanted).toList();
    }

    /** Answers a query about one volume. */
    Answer about(VolumeId volume, Query query) {
        return owns(volume)
                ? call.cluster().ask(query)
                : new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume with id " + volume);
    }

    /** A former name may lead to a volume that has left the prefix. */
    Answer volumeByName(Query.ShowVolume query) {
        String name = call.volume(query.name());
        Answer answer = call.cluster().ask(query);
        return answer instanceof Answer.Volume(VolumeView view) && !call.sees(view.volume().name())
                ? new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume '" + name + "'")
                : answer;
    }

    Answer.Volumes volumes(Query.ListVolumes query) {
        VolumeSelection wanted = query.selection();
        return call.cluster()
                .ask(
                        new Query.ListVolumes(
                                query.health(),
                                new VolumeSelection(
                                        narrow(wanted.prefix()),
                                        wanted.state(),
                                        wanted.after(),
                                        pageSize(wanted.most())),
                                query.retained()),
                        Answer.Volumes.class);
    }

    private static int pageSize(int wanted) {
        return wanted <= 0 ? PAGE : Math.min(wanted, PAGE);
    }

    /** Tells only the cluster's id. */
    Answer status(Query.ShowStatus query) {
        if (!query.brief()) {
            Access.READ_CLUSTER.check(call.token());
        }
        return new Answer.Status(
                call.cluster().clusterId(),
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
                List.of());
    }

    /**
     * Tells the servers' addresses, the rates of the token's volumes, and what blocks their copies.
     */
    Answer servers(Query.ListServers query) {
        Answer.Servers all = call.cluster().ask(query, Answer.Servers.class);
        Map<ServerId, ServerReport> reports = new HashMap<>(all.reports());
        reports.replaceAll((_, report) ->
                new ServerReport(
                        "",
                        List.of(),
                        List.of(),
                        List.of(),
                        select(report.volumes(), use -> call.sees(use.volume())),
                        report.abilities(),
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
                                        && call.sees(problem.subject()))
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

    Answer usage(Query.ShowUsage query) {
        if (!query.deviceClass().isEmpty()) {
            Access.READ_CLUSTER.check(call.token());
        }
        String prefix =
                ListFilters.prefix(call, query.prefix())
                        .orElseGet(() -> call.volume(query.prefix()));
        Answer.SpaceUsage all =
                call.cluster()
                        .ask(
                                new Query.ShowUsage(prefix, "", query.after(), query.limit()),
                                Answer.SpaceUsage.class);
        return new Answer.SpaceUsage(List.of(), all.prefixes(), all.volumes(), all.next());
    }

    Answer events(Query.ReadNews query) {
        List<NewsRow> rows = new ArrayList<>();
        Answer.News page =
                query.from() < 0
                        ? call.cluster().ask(query, Answer.News.class)
                        : EventHistory.read(call.cluster(), query.from(), PAGE);
        while (true) {
            for (NewsRow row : page.rows()) {
                if (rows.size() == pageSize(query.most())) {
                    return new Answer.News(rows, row.number());
                }
                EventVisibility.of(row, call.token()).ifPresent(rows::add);
            }
            if (page.rows().size() < PAGE) {
                return new Answer.News(rows, page.next());
            }
            page = EventHistory.read(call.cluster(), page.next(), PAGE);
        }
    }

    Answer operations(Query.ListOperations query) {
        long token = call.token().id();
        Answer.Operations all =
                call.cluster()
                        .ask(new Query.ListOperations(query.id(), token), Answer.Operations.class);
        return new Answer.Operations(
                select(all.operations(), row -> row.token() == token), false, all.nowMillis());
    }

    Answer snapshots(Query.ListSnapshots query) {
        int size = pageSize(query.most());
        List<SnapshotRow> rows = new ArrayList<>();
        Optional<SnapshotKey> after = query.after();
        while (true) {
            List<SnapshotRow> page =
                    call.cluster()
                            .ask(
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

    Answer snapshotGroup(Query.AwaitSnapshots query) {
        return new Answer.Snapshots(
                call.cluster().ask(query) instanceof Answer.Snapshots(List<SnapshotRow> rows)
                        ? select(rows, row -> owns(row.volume()))
                        : List.of());
    }

    Answer.Schedules snapshotSchedules(Query.ListSchedules query) {
        return new Answer.Schedules(
                select(
                        call.cluster().ask(query, Answer.Schedules.class).schedules(),
                        row -> ownsAll(row.volumes())));
    }

    Answer.Jobs backupSchedules(Query.ListJobs query) {
        Answer.Jobs all = call.cluster().ask(query, Answer.Jobs.class);
        return new Answer.Jobs(
                select(all.jobs(), row -> ownsAll(row.volumes())),
                all.runners(),
                select(all.backups(), row -> owns(row.volume())),
                all.nowMillis());
    }

    Answer calendars(Query.ListCalendars query) {
        Map<Long, ScheduleCalendar> found =
                new HashMap<>(call.cluster().ask(query, Answer.Calendars.class).bySchedule());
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

    Answer drills(Query.ListDrills query) {
        Set<Long> schedules =
                backupSchedules(new Query.ListJobs(List.of())).jobs().stream()
                        .map(JobRow::id)
                        .collect(Collectors.toSet());
        List<DrillRow> all = call.cluster().ask(query, Answer.Drills.class).drills();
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

    Answer replications(Query.ListReplications query) {
        Answer.Replications page =
                call.cluster()
                        .ask(
                                new Query.ListReplications(
                                        narrow(query.prefix()), query.after(), query.most()),
                                Answer.Replications.class);
        return new Answer.Replications(
                select(
                        page.groups(),
                        group ->
                                group.members().stream()
                                        .allMatch(member -> call.sees(member.name()))),
                page.next(),
                page.cluster(),
                page.nowMillis());
    }
}
