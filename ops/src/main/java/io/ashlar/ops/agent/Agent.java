package io.ashlar.ops.agent;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.api.http.HttpLimits;
import io.ashlar.ops.api.http.HttpListener;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.work.PeriodicTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The agent of one machine. Add tasks and routes, and then start it. */
public final class Agent implements AutoCloseable {

    private static final Duration MEMBER_POLL = Duration.ofSeconds(3);
    private static final Duration HOST_POLL = Duration.ofSeconds(10);

    /** The first handshake of a JVM on a slow or busy machine can take over 10 s. */
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(45);

    private static final HttpLimits LIMITS =
            new HttpLimits(128, 4 << 10, 16 << 10, CLIENT_TIMEOUT, CLIENT_TIMEOUT, CLIENT_TIMEOUT);

    /** Answers a listed machine. It may block. A {@link StorageException} reaches the caller. */
    public interface Route {
        Map<String, String> serve(Machine caller, Map<String, String> fields);
    }

    /** Answers the holder of an unused join token for this role. */
    public interface TokenRoute {
        Map<String, String> serve(Machine.Role role, Map<String, String> fields);
    }

    private final TlsDirectory directory;
    private final DirectorySync sync;
    private final AgentRoutes routes;
    private final List<PeriodicTask> tasks = new ArrayList<>();
    private Optional<HttpListener> listener = Optional.empty();

    /**
     * Opens a TLS directory. A member's expired certificate is renewed at once.
     *
     * @param connect opens a member's metadata client, at its first use
     */
    public Agent(Path path, Supplier<MetadataClient> connect) {
        directory = new TlsDirectory(path);
        KeySync keys = new KeySync(directory);
        sync = new DirectorySync(directory, keys, connect);
        routes = new AgentRoutes(directory, sync, keys);
        boolean member = self().isMember();
        if (member) {
            keys.renewIfDue();
        }
        every("renew the certificate", MEMBER_POLL, keys::renewIfDue);
        every("update the list of machines", member ? MEMBER_POLL : HOST_POLL, this::sync);
    }

    /** Reads the list of machines now, and follows its keys. */
    public void sync() {
        sync.run();
    }

    /**
     * Adds a task with its own thread. A failure is logged once, and the task keeps its schedule.
     *
     * @param what completes "cannot ..." in the log
     */
    public void every(String what, Duration interval, Runnable task) {
        tasks.add(PeriodicTask.every(what, interval, task));
    }

    /** Adds a route that members serve. One for hosts admits members too. */
    public void route(String path, Machine.Role caller, Route route) {
        routes.add(path, caller, route);
    }

    /** Adds a route that members serve to machines that have not joined yet. */
    public void routeBeforeJoin(String path, TokenRoute route) {
        routes.addBeforeJoin(path, route);
    }

    /** Starts the tasks. A member also listens, by default on its listed address. */
    public void start(Optional<HostPort> listen) {
        listener =
                self().agent()
                        .map(listed ->
                                new HttpListener(
                                        listen.orElse(listed),
                                        Optional.of(
                                                new ServerCertificate(
                                                        directory()
                                                                .resolve(TlsDirectory.CERTIFICATE),
                                                        directory().resolve(TlsDirectory.KEY))),
                                        LIMITS,
                                        (request, responder) ->
                                                responder.send(routes.answer(request))));
        tasks.forEach(PeriodicTask::start);
    }

    /** Returns this machine, or throws {@code DENIED} if it was removed. */
    public Machine self() {
        return directory.self();
    }

    public Path directory() {
        return directory.path();
    }

    /** Returns a member's client, which callers must not close. */
    public MetadataClient metadata() {
        return sync.metadata();
    }

    public AgentClient client() {
        return new AgentClient(directory());
    }

    @Override
    public void close() {
        listener.ifPresent(HttpListener::close);
        tasks.forEach(PeriodicTask::close);
        sync.close();
    }
}
