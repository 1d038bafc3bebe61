package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.api.http.HttpListener;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Response;
import java.util.Map;
import java.util.Optional;

/**
 * The HTTP server of {@code ashlar console}, which takes no token. It accepts only GET and HEAD,
 * and cannot change the cluster. In addition to the site, it serves an {@link AnonymousApi}, and
 * the complete volume list for scripts. Each request runs on a virtual thread.
 */
public final class Console implements AutoCloseable {

    private final ClusterWatch watch;
    private final ConsoleSite site;
    private final AnonymousApi api;
    private final HostRule hosts;
    private final HttpListener listener;

    private Console(HostPort listen, ClusterWatch watch) {
        this.watch = watch;
        this.site = new ConsoleSite(watch);
        this.api = new AnonymousApi(watch.metadata());
        this.hosts = new HostRule(listen);
        this.listener = HttpListener.anonymous(listen, (request, out) -> out.send(answer(request)));
    }

    /**
     * Starts listening.
     *
     * @throws StorageException {@code IN_USE} if the address cannot be bound
     */
    public static Console start(HostPort listen, ClusterWatch watch) {
        return new Console(listen, watch);
    }

    /** The address on which the console listens. */
    public HostPort address() {
        return listener.address();
    }

    private Response answer(Request request) {
        if (!hosts.admits(request.header("Host"))) {
            return refusal(421, "use the address on which the console listens");
        }
        if (!request.isServedBy("GET")) {
            return refusal(405, "the console is read-only").with(Map.of("Allow", "GET, HEAD"));
        }
        String path = request.path();
        if (path.startsWith("/v1/")) {
            return api.answer(request);
        }
        try {
            Optional<Content> content =
                    path.equals("/volumes.json")
                            ? Optional.of(watch.volumes())
                            : site.anonymousFile(path).or(() -> site.data(path));
            return content.map(found -> found.response(200, request))
                    .orElseGet(() -> refusal(404, "not found"));
        } catch (StorageException e) {
            return refusal(503, String.valueOf(e.getMessage()));
        }
    }

    private static Response refusal(int status, String why) {
        return Response.of(status, "text/plain; charset=utf-8", (why + "\n").getBytes(UTF_8))
                .with(ConsoleSite.HEADERS);
    }

    @Override
    public void close() {
        listener.close();
    }
}
