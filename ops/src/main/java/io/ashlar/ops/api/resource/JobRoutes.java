package io.ashlar.ops.api.resource;

import static io.ashlar.ops.api.route.Access.READ;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Arguments;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The routes that show and cancel jobs. A token with a prefix sees only the jobs that it has
 * started.
 */
final class JobRoutes {

    private JobRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/jobs",
                                "listJobs",
                                READ,
                                "Lists the jobs of the last 24 hours, oldest first.")
                        .with(ListFilters.NEWEST_FIRST)
                        .lists(Job.class, JobRoutes::list),
                Route.of("GET /v1/jobs/{job}", "getJob", READ, "Shows a job.")
                        .answers(200, Job.class, JobRoutes::show),
                Route.of(
                                "POST /v1/jobs/{job}/cancel",
                                "cancelJob",
                                Access.CHANGE_VOLUMES,
                                "Asks a job to stop. Poll it until it has ended: it may still succeed.")
                        .answers(200, Job.class, JobRoutes::cancel));
    }

    private static Page<Job> list(Call call) {
        Answer.Operations all =
                call.cluster()
                        .ask(new Query.ListOperations(Optional.empty()), Answer.Operations.class);
        return call.paging()
                .of(
                        all.operations(),
                        row ->
                                (call.flag(ListFilters.NEWEST_FIRST)
                                                ? Paging.descendingKey(row.createdAtMillis())
                                                : Paging.key(row.createdAtMillis()))
                                        + row.id(),
                        row -> Optional.of(Job.of(row, all.nowMillis())));
    }

    private static Job show(Call call) {
        UUID id = Arguments.checked(() -> UUID.fromString(call.path("job")));
        Answer.Operations found =
                call.cluster()
                        .ask(new Query.ListOperations(Optional.of(id)), Answer.Operations.class);
        return found.operations().stream()
                .findFirst()
                .map(row -> Job.of(row, found.nowMillis()))
                .orElseThrow(
                        () -> new StorageException(ErrorCode.NOT_FOUND, "there is no job " + id));
    }

    private static Job cancel(Call call) {
        call.cluster()
                .submit(
                        new Command.CancelOperation(UUID.fromString(show(call).id())),
                        Answer.Done.class);
        return show(call);
    }
}
