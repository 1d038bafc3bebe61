package io.ashlar.ops.replication.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.replication.FailoverWarnings;
import io.ashlar.ops.replication.ReplicaDrill;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.replication.ReplicationReport;
import io.ashlar.ops.replication.RoleChanges;
import io.ashlar.ops.report.TextForm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The routes that create, show and delete replication groups, and change their roles. A token's
 * prefix must cover a group's name and its volumes.
 */
public record ReplicationRoutes(JobRunner jobs) {
    private static final String ONE = "/v1/replications/{replication}";
    private static final Duration PROMOTION_TIMEOUT = Duration.ofDays(1);
    private static final Parameter VOLUMES =
            Parameter.flag(
                    "volumes",
                    "Deletes the volumes and points of a replica, which cannot be deleted without that.");

    record NewReplication(
            @TextForm(name = true) String name,
            String remote,
            List<String> volumes,
            @JsonPropertyDescription("The time between two points. The default is `30s`.")
                    Optional<String> every,
            @JsonPropertyDescription("The points that this cluster retains as the replica.")
                    Optional<Integer> keep) {}

    record AddedVolumes(List<String> volumes) {}

    record ReplicationChange(Optional<String> every, Optional<Integer> keep) {
        ReplicationSettings applyTo(ReplicationSettings current) {
            return Arguments.checked(() -> current.with(every.map(Period::parse), keep));
        }
    }

    record Promotion(
            @JsonPropertyDescription("Continues from the newest point, without the other cluster.")
                    Optional<Boolean> force,
            @JsonPropertyDescription("Confirms `force`.") Optional<Boolean> acceptLoss) {}

    record NewDrill(
            @JsonPropertyDescription("By default, the newest.") Optional<String> point,
            @JsonPropertyDescription(
                            "What to append to the volumes' names. The default is `-test`.")
                    Optional<String> suffix) {}

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/replications",
                                "listReplications",
                                Access.READ,
                                "Lists replication groups by name.")
                        .with(ListFilters.PREFIX)
                        .lists(ReplicationReport.class, ReplicationRoutes::list),
                Route.of(
                                "POST /v1/replications",
                                "createReplication",
                                Access.CHANGE_VOLUMES,
                                "Offers volumes to a remote.")
                        .answers(
                                200,
                                NewReplication.class,
                                ReplicationReport.class,
                                ReplicationRoutes::create),
                Route.of("GET " + ONE, "getReplication", Access.READ, "Shows a replication group.")
                        .answers(
                                200,
                                ReplicationReport.class,
                                call -> new FailoverWarnings(call.cluster()).report(group(call))),
                Route.of(
                                "POST " + ONE + "/volumes",
                                "addToReplication",
                                Access.CHANGE_VOLUMES,
                                "Adds volumes to a group at its primary.")
                        .answers(
                                200,
                                AddedVolumes.class,
                                ReplicationReport.class,
                                ReplicationRoutes::add),
                Route.of(
                                "PATCH " + ONE,
                                "changeReplication",
                                Access.CHANGE_VOLUMES,
                                "Changes a group's period or retention.")
                        .answers(
                                200,
                                ReplicationChange.class,
                                ReplicationReport.class,
                                ReplicationRoutes::change),
                Route.of(
                                "DELETE " + ONE,
                                "deleteReplication",
                                Access.CHANGE_VOLUMES,
                                "Ends replication on this cluster.")
                        .with(VOLUMES)
                        .performs(call ->
                                call.cluster()
                                        .submit(
                                                new Command.DeleteReplication(
                                                        name(call), call.flag(VOLUMES)),
                                                Answer.Done.class)),
                Route.of(
                                "POST " + ONE + "/demote",
                                "demoteReplication",
                                Access.CHANGE_VOLUMES,
                                "Ends all clients' access to a primary, or cancels a promotion.")
                        .answers(
                                200,
                                ReplicationReport.class,
                                call -> new RoleChanges(call.cluster(), name(call)).demote()),
                Route.of(
                                "POST " + ONE + "/promote",
                                "promoteReplication",
                                Access.CHANGE_VOLUMES,
                                "Makes this cluster the primary. Cancelling the job only ends its wait.")
                        .answers(202, Promotion.class, Job.class, this::promote),
                Route.of(
                                "POST " + ONE + "/rejoin",
                                "rejoinReplication",
                                Access.CHANGE_VOLUMES,
                                "Ends a split brain: this cluster keeps its content in snapshots, and becomes the replica.")
                        .answers(
                                200,
                                ReplicationReport.class,
                                call -> new RoleChanges(call.cluster(), name(call)).rejoin()),
                Route.of(
                                "POST " + ONE + "/test",
                                "testReplication",
                                Access.CHANGE_VOLUMES,
                                "Creates writable clones of all volumes of one point.")
                        .answers(
                                200,
                                NewDrill.class,
                                ReplicaDrill.DrillClones.class,
                                (call, wanted) ->
                                        ReplicaDrill.run(
                                                call.clusterWithoutKey(),
                                                group(call).row().name(),
                                                wanted.point,
                                                wanted.suffix.orElse("-test"),
                                                call.key()
                                                        .map(RequestKey::id)
                                                        .orElseGet(UUID::randomUUID))));
    }

    private static String name(Call call) {
        return call.volume(Call.name("replication group", call.path("replication")));
    }

    private static ReplicationGroups.Found group(Call call) {
        return new ReplicationGroups(call.cluster()).get(name(call));
    }

    private static Page<ReplicationReport> list(Call call) {
        Paging paging = call.paging();
        Answer.Replications page =
                call.cluster()
                        .ask(
                                new Query.ListReplications(
                                        ListFilters.prefix(call), paging.after(), paging.limit()),
                                Answer.Replications.class);
        return Paging.page(ReplicationReport.Listing.of(page).replications(), page.next());
    }

    private static ReplicationReport create(Call call, NewReplication wanted) {
        checkNoQuota(call);
        call.cluster()
                .submit(
                        new Command.CreateReplication(
                                call.volume(wanted.name),
                                UUID.randomUUID(),
                                wanted.remote,
                                wanted.volumes.stream().map(call::volume).toList(),
                                new ReplicationChange(wanted.every, wanted.keep)
                                        .applyTo(ReplicationSettings.DEFAULT),
                                false),
                        Answer.Done.class);
        return new ReplicationGroups(call.cluster()).get(wanted.name).report();
    }

    private static ReplicationReport add(Call call, AddedVolumes wanted) {
        checkNoQuota(call);
        call.cluster()
                .submit(
                        new Command.AddToReplication(
                                name(call),
                                wanted.volumes.stream().map(call::volume).toList(),
                                UUID.randomUUID()),
                        Answer.Done.class);
        return group(call).report();
    }

    private static ReplicationReport change(Call call, ReplicationChange wanted) {
        checkNoQuota(call);
        call.cluster()
                .submit(
                        new Command.ConfigureReplication(
                                name(call), wanted.applyTo(group(call).row().settings())),
                        Answer.Done.class);
        return group(call).report();
    }

    private Job promote(Call call, Promotion wanted) {
        String volume = group(call).view().members().getFirst().name();
        boolean force = wanted.force.orElse(false);
        if (force) {
            new RoleChanges(call.cluster(), name(call)).checkLoss(wanted.acceptLoss.orElse(false));
        }
        return jobs.start(
                call,
                volume,
                job -> {
                    new RoleChanges(job.cluster(), name(call)).promote(force, PROMOTION_TIMEOUT);
                    return JobResult.NONE;
                });
    }

    private static void checkNoQuota(Call call) {
        if (!call.token().quota().equals(Quota.NONE) || call.token().storage().isPresent()) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "a token with a quota cannot set up replication, because no quota limits replicas");
        }
    }
}
