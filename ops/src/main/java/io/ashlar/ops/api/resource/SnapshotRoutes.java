package io.ashlar.ops.api.resource;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.action.Arguments;
import io.ashlar.ops.action.PolicyChange;
import io.ashlar.ops.action.SnapshotCreation;
import io.ashlar.ops.action.SnapshotRevert;
import io.ashlar.ops.action.VolumeCreation;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.report.RevertReport;
import io.ashlar.ops.report.SnapshotsReport;
import io.ashlar.ops.report.SnapshotsReport.Snapshot;
import io.ashlar.ops.report.TextForm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The routes that take, list, clone and delete snapshots, and revert volumes to them. */
final class SnapshotRoutes {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ALL = "/v1/volumes/{volume}/snapshots";
    private static final String ONE = ALL + "/{snapshot}";

    record NewSnapshot(@TextForm(name = true) String name) {}

    record NewSnapshotGroup(
            @JsonPropertyDescription("Up to 100 volumes.") List<String> volumes,
            @JsonPropertyDescription("The name of each volume's snapshot.") String name) {}

    record SnapshotGroup(List<Snapshot> snapshots) {}

    record NewClone(
            @TextForm(name = true) String name,
            @JsonPropertyDescription("At least the snapshot's size, which is the default.")
                    Optional<Long> size,
            Optional<Policy> policy,
            Optional<Map<String, String>> labels) {}

    private final JobRunner jobs;

    SnapshotRoutes(JobRunner jobs) {
        this.jobs = jobs;
    }

    List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + ALL,
                                "listSnapshots",
                                READ,
                                "Lists a volume's snapshots, oldest first.")
                        .lists(
                                Snapshot.class,
                                call -> call.paging().of(all(call), row -> Paging.key(row.id()))),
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
                        .answers(201, NewClone.class, Volume.class, SnapshotRoutes::createClone),
                Route.of(
                                "POST " + ONE + "/revert",
                                "revertVolume",
                                CHANGE_VOLUMES,
                                "Reverts a volume to a snapshot. The volume must not be attached or published. Its previous content is kept in a new snapshot.")
                        .answers(202, Job.class, this::revert));
    }

    private static SnapshotName name(Call call) {
        return new SnapshotName(call.volume(), Call.name("snapshot", call.path("snapshot")));
    }

    private static List<Snapshot> all(Call call) {
        return SnapshotsReport.of(call.cluster().volumeOrRetained(call.volume()), Instant.now())
                .snapshots();
    }

    private static Snapshot show(Call call) {
        SnapshotName name = name(call);
        return all(call).stream()
                .filter(row -> row.name().equals(name.snapshot()))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND, "there is no snapshot '" + name + "'"));
    }

    private static List<Snapshot> take(Call call, List<String> volumes, String name) {
        List<SnapshotName> names =
                volumes.stream()
                        .map(volume ->
                                new SnapshotName(call.volume(volume), Call.name("snapshot", name)))
                        .toList();
        SnapshotCreation creation = new SnapshotCreation(call.cluster(), TIMEOUT);
        return (call.key().isPresent() ? creation.runRepeatable(names) : creation.run(names))
                .snapshots();
    }

    private static void delete(Call call) {
        SnapshotName name = name(call);
        call.cluster()
                .submit(
                        new Command.DeleteSnapshot(name.volume(), name.snapshot()),
                        Answer.Done.class);
    }

    private static Volume createClone(Call call, NewClone wanted) {
        String name = call.volume(wanted.name);
        VolumePolicy parent = parentPolicy(call);
        VolumePolicy inherited =
                wanted.policy
                        .flatMap(Policy::mirrors)
                        .map(count -> Arguments.checked(() -> parent.withMirrors(count)))
                        .orElse(parent);
        return Volume.of(
                new VolumeCreation(call.cluster(), call.labels(wanted.labels))
                        .createClone(
                                name(call),
                                name,
                                wanted.size.orElse(0L),
                                wanted.policy
                                        .map(policy -> policy.applyTo(inherited))
                                        .orElse(inherited)));
    }

    /** A missing parent is left to the metadata group, which may know the request's key. */
    private static VolumePolicy parentPolicy(Call call) {
        return call.cluster().ask(new Query.ShowVolume(call.volume(), true))
                        instanceof Answer.Volume(var view)
                ? view.volume().policy()
                : PolicyChange.DEFAULT;
    }

    private Job revert(Call call) {
        SnapshotName name = name(call);
        JobRunner.requireForNewJob(call, () -> show(call));
        return jobs.startCopy(
                call,
                name.volume(),
                _ -> "",
                job -> {
                    RevertReport done =
                            new SnapshotRevert(job.cluster(), job, job::warn)
                                    .run(name, job.rewriteRequest(), false);
                    return JobResult.overwritten(done.bytes(), Optional.of(done.before()));
                });
    }
}
