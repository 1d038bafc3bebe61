package io.ashlar.ops.console;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Responder;
import io.ashlar.ops.api.http.Response;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.resource.Routes;
import io.ashlar.ops.api.route.Caller;
import io.ashlar.ops.api.route.Router;
import io.ashlar.ops.api.route.TokenClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * The routes of the management API that {@code ashlar console} serves without a token. Browsers
 * share each answer for a second. Thread-safe.
 */
final class AnonymousApi {

    /**
     * Anyone who reaches the console can read these. None tells of tokens, jobs, remotes, or the
     * authentication of hosts.
     */
    private static final Set<String> OPERATIONS =
            Set.of(
                    "listVolumes",
                    "getVolume",
                    "explainVolume",
                    "listServers",
                    "getSpace",
                    "getCapacity",
                    "getRates",
                    "getHistory",
                    "getVolumeHistory");

    private static final int MAX_CACHED = 16;

    /** A request may read all volumes, so only this many run at the same time. */
    private static final int MAX_RUNNING = 4;

    private record Result(int status, Content content) {
        static Result of(Response response) {
            byte[] body = new byte[response.body().remaining()];
            response.body().get(body);
            return new Result(response.status(), new Content("application/json", body));
        }
    }

    private final Router router;
    private final Caller caller;
    private final Semaphore running = new Semaphore(MAX_RUNNING, true);
    private final RecentQueries<Request, Result> answers =
            new RecentQueries<>(
                    MAX_CACHED,
                    target -> new CachedQuery<>(() -> Result.of(serve(target)), System::nanoTime));

    AnonymousApi(MetadataClient metadata) {
        ApiSettings none = new ApiSettings(Optional.empty(), Map.of(), Optional.empty());
        try (JobRunner unused = new JobRunner(metadata, none)) {
            router =
                    new Router(
                            Routes.byTag(none, unused, List::of).values().stream()
                                    .flatMap(List::stream)
                                    .filter(route -> OPERATIONS.contains(route.id()))
                                    .toList());
        }
        caller =
                new Caller(
                        Caller.ANONYMOUS,
                        new TokenClient(metadata, Optional.empty(), Caller.ANONYMOUS, ""),
                        () -> true);
    }

    /** Answers a GET request. May block. */
    Response answer(Request request) {
        Result result =
                answers.get(
                        new Request(
                                "GET",
                                request.path(),
                                request.query(),
                                Map.of(),
                                ByteBuffer.allocate(0),
                                ""));
        return result.content.response(result.status, request);
    }

    private Response serve(Request request) {
        running.acquireUninterruptibly();
        try {
            Reply reply = new Reply();
            router.serve(request, caller, reply);
            return reply.response;
        } catch (StorageException e) {
            return Problem.of(e.code(), String.valueOf(e.getMessage())).response();
        } finally {
            running.release();
        }
    }

    private static final class Reply implements Responder {
        private Response response = Response.NO_CONTENT;

        @Override
        public void send(Response complete) {
            response = complete;
        }

        @Override
        public void startStream(String mediaType) {
            throw new IllegalStateException("a stream cannot be cached");
        }

        @Override
        public boolean write(String text) {
            return false;
        }
    }
}
