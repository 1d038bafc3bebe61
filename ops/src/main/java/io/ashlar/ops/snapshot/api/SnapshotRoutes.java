package io.ashlar.ops.snapshot.api;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Policy;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.snapshot.LabelledSnapshots;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.volume.RevertReport;
import io.ashlar.ops.volume.SnapshotRevert;
import io.ashlar.ops.volume.VolumeClone;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.api.Volume;
import io.ashlar.ops.volume.api.VolumeRoutes;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The routes that take, list, clone and delete snapshots, and revert volumes to them. */
public record SnapshotRoutes(JobRunner jobs) {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ALL = "/v1/volumes/{volume}/snapshots";
    private static final String ONE = ALL + "/{snapshot}";
    private static final Parameter DELETE_PREVIOUS =
            Parameter.flag(
                    "deletePrevious",
                    "Deletes the snapshot of the previous content once the revert has succeeded.");

    record NewSnapshot(@TextForm(name = true) String name) {}

    record NewSnapshotGroup(
            @JsonPropertyDescription("Up to 100 volumes.") List<String> volumes,
            @JsonPropertyDescription("The name of each volume's snapshot.") String name) {}

    record SnapshotGroup(List<Snapshot> snapshots) implements Located {
        @Override
        public String location() {
            return "/v1/snapshot-groups/" + snapshots.getFirst().row().id();
        }
    }

    record NewClone(
            @TextForm(name = true) String name,
            @JsonPropertyDescription("At least the snapshot's size, which is the default.")
                    Optional<Long> size,
            Optional<Policy> policy,
            @JsonPropertyDescription("`zstd` or `off`. By default, the parent's setting.")
                    Optional<String> compression,
            Optional<Map<String, String>> labels) {}

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + ALL,
                                "listSnapshots",
                                READ,
                                "Lists a volume's snapshots, oldest first.")
                        .lists(
                                Snapshot.class,
                                call ->
                                        call.paging()
                                                .of(all(call), one -> Paging.key(one.row().id()))),
                Route.of(
                                "POST " + ALL,
                                "createSnapshot",
                                CHANGE_VOLUMES,
                                "Takes a snapshot. It answers when the snapshot is durable.")
                        .answers(
                                201,
                                NewSnapshot.class,
                                Snapshot.class,
                                (call, wanted) ->
                                        take(call, List.of(call.volume()), wanted.name).getFirst()),
                Route.of(
                                "POST /v1/snapshot-groups",
                                "createSnapshotGroup",
                                CHANGE_VOLUMES,
                                "Takes snapshots of several volumes at one instant, all or none.")
                        .answers(
                                201,
                                NewSnapshotGroup.class,
                                SnapshotGroup.class,
                                (call, wanted) ->
                                        new SnapshotGroup(take(call, wanted.volumes, wanted.name))),
                Route.of("GET " + ONE, "getSnapshot", READ, "Shows a snapshot.")
                        .answers(200, Snapshot.class, SnapshotRoutes::show),
                Route.of(
                                "GET /v1/snapshots",
                                "findSnapshots",
                                READ,
                                "Lists the snapshots of all volumes, by volume and then oldest first.")
                        .with(ListFilters.PREFIX, ListFilters.LABEL, ListFilters.ID)
                        .lists(Snapshot.class, SnapshotRoutes::find),
                Route.of(
                                "GET /v1/snapshot-groups/{group}",
                                "getSnapshotGroup",
                                READ,
                                "Shows the snapshots that remain of a group. Its id is that of its first snapshot.")
                        .answers(200, SnapshotGroup.class, SnapshotRoutes::showGroup),
                Route.of(
                                "PATCH " + ONE + "/labels",
                                "changeSnapshotLabels",
                                CHANGE_VOLUMES,
                                "Adds, replaces or removes labels of a snapshot.")
                        .answers(
                                200,
                                VolumeRoutes.LabelChange.class,
                                Snapshot.class,
                                SnapshotRoutes::changeLabels),
                Route.of(
                                "DELETE " + ONE,
                                "deleteSnapshot",
                                CHANGE_VOLUMES,
                                "Deletes a snapshot. Its clones are not affected.")
                        .performs(SnapshotRoutes::delete),
                Route.of(
                                "POST " + ONE + "/clone",
                                "cloneSnapshot",
                                CHANGE_VOLUMES,
                                "Creates a volume from a snapshot. It inherits the parent's policy.")
                        .answers(201, NewClone.class, Volume.class, SnapshotRoutes::cloneSnapshot),
                Route.of(
                                "POST /v1/volumes/{volume}/clone",
                                "cloneVolume",
                                CHANGE_VOLUMES,
                                "Creates a volume from the current content of another. It inherits the parent's policy, and leaves no snapshot behind.")
                        .answers(201, NewClone.class, Volume.class, SnapshotRoutes::cloneVolume),
                Route.of(
                                "POST " + ONE + "/revert",
                                OperationRow.REVERT,
                                CHANGE_VOLUMES,
                                "Reverts a volume to a snapshot. The volume must not be attached or published. Its previous content is kept in a new snapshot.")
                        .with(DELETE_PREVIOUS)
                        .answers(202, Job.class, this::revert));
    }

    private static SnapshotName name(Call call) {
        return new SnapshotName(call.volume(), Call.name("snapshot", call.path("snapshot")));
    }

    private static List<Snapshot> all(Call call) {
        return new LabelledSnapshots(call.cluster())
                .ofVolume(call.volume()).stream().map(Snapshot::of).toList();
    }

    private static Snapshot show(Call call) {
        return Snapshot.of(new LabelledSnapshots(call.cluster()).get(name(call)));
    }

    private static Page<Snapshot> find(Call call) {
        Paging paging = call.paging();
        long id = ListFilters.id(call).orElse(0L);
        Answer.FoundSnapshots page =
                call.cluster()
                        .ask(
                                new Query.FindSnapshots(
                                        ListFilters.prefix(call),
                                        id,
                                        paging.after(),
                                        paging.limit()),
                                Answer.FoundSnapshots.class);
        return Paging.page(
                page.snapshots().stream()
                        .filter(found -> ListFilters.hasLabel(call, found.labels()))
                        .map(Snapshot::of)
                        .filter(snapshot -> id == 0 || snapshot.row().id() == id)
                        .toList(),
                page.next());
    }

    private static SnapshotGroup showGroup(Call call) {
        long id = call.number("group");
        List<Snapshot> members =
                new LabelledSnapshots(call.cluster())
                        .find("", id == 0 ? -1 : id).stream()
                                .map(Snapshot::of)
                                .filter(snapshot ->
                                        snapshot.row().group() == 0 || snapshot.row().group() == id)
                                .sorted(Comparator.comparingLong(snapshot -> snapshot.row().id()))
                                .toList();
        if (members.isEmpty()) {
            throw new StorageException(ErrorCode.NOT_FOUND, "there is no snapshot group " + id);
        }
        return new SnapshotGroup(members);
    }

    private static Snapshot changeLabels(Call call, VolumeRoutes.LabelChange wanted) {
        return Snapshot.of(
                new LabelledSnapshots(call.cluster())
                        .label(
                                name(call),
                                wanted.set().orElse(Map.of()),
                                Set.copyOf(wanted.remove().orElse(List.of()))));
    }

    private static List<Snapshot> take(Call call, List<String> volumes, String name) {
        List<SnapshotName> names =
                volumes.stream()
                        .map(volume ->
                                new SnapshotName(call.volume(volume), Call.name("snapshot", name)))
                        .toList();
        SnapshotCreation creation = new SnapshotCreation(call.cluster(), TIMEOUT);
        return (call.key().isPresent() ? creation.runRepeatable(names) : creation.run(names))
                .snapshots().stream().map(row -> Snapshot.of(row, Map.of())).toList();
    }

    private static void delete(Call call) {
        SnapshotName name = name(call);
        call.cluster()
                .submit(
                        new Command.DeleteSnapshot(name.volume(), name.snapshot()),
                        Answer.Done.class);
    }

    private static Volume cloneSnapshot(Call call, NewClone wanted) {
        Optional<String> warning = omissions(call, wanted);
        return Volume.created(createClone(call, name(call), wanted), warning);
    }

    /** Names no schedule, because a token must not learn the locations of stores. */
    private static Optional<String> omissions(Call call, NewClone wanted) {
        Set<String> given = wanted.labels.orElse(Map.of()).keySet();
        return call.cluster()
                .findVolume(call.volume())
                .filter(parent ->
                        !given.containsAll(Labels.ofUsers(parent.labels()).keySet())
                                || call.cluster().schedulesOf(parent.id()).stream()
                                        .anyMatch(row -> !row.derived()))
                .map(_ -> "the clone does not inherit its parent's labels and schedules");
    }

    private static Volume cloneVolume(Call call, NewClone wanted) {
        Optional<String> warning = omissions(call, wanted);
        return Volume.created(
                new VolumeClone(call.clusterWithoutKey(), call.volume(), call.volume(wanted.name))
                        .run(
                                call.key().map(RequestKey::id).orElseGet(UUID::randomUUID),
                                snapshot -> createClone(call, snapshot, wanted)),
                warning);
    }

    private static VolumeView createClone(Call call, SnapshotName snapshot, NewClone wanted) {
        String name = call.volume(wanted.name);

        return new VolumeCreation(
                        call.cluster(),
                        Policy.given(wanted.policy, wanted.compression),
                        call.labels(wanted.labels))
                .createClone(snapshot, name, wanted.size.orElse(0L), parentPolicy(call));
    }

    /** A missing parent is left to the metadata group, which may know the request's key. */
    private static VolumePolicy parentPolicy(Call call) {
        return call.cluster().ask(new Query.ShowVolume(call.volume(), true))
                        instanceof Answer.Volume(var view)
                ? view.volume().policy()
                : VolumeSettings.DEFAULT_POLICY;
    }

    private Job revert(Call call) {
        SnapshotName name = name(call);
        JobRunner.requireForNewJob(call, () -> call.cluster().volume(name.volume()));
        return jobs.startCopy(
                call,
                name.volume(),
                _ -> "",
                job -> {
                    SnapshotRevert revert = new SnapshotRevert(job.cluster(), job, job::warn);
                    RevertReport done = revert.run(name, job.rewriteRequest(), false);
                    if (call.flag(DELETE_PREVIOUS)) {
                        done = SnapshotRevert.deletePrevious(job.cluster(), done, job::warn);
                    }
                    return JobResult.overwritten(done.bytes(), Optional.of(done.before()));
                });
    }
}
