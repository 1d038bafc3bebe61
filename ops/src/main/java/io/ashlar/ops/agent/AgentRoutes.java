package io.ashlar.ops.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Response;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Fields;
import io.ashlar.ops.authority.KeyFiles;
import io.ashlar.ops.authority.KeyReport;
import io.ashlar.ops.authority.RequestSignature;
import io.ashlar.ops.authority.TlsDirectory;
import java.security.PublicKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates and answers the requests to a member's agent, each on its own thread. */
final class AgentRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(AgentRoutes.class);

    /** Answers a request whose sender has proved that it holds a key. */
    private interface Signed {
        Map<String, String> serve(PublicKey key, Map<String, String> fields);
    }

    private final Map<String, Signed> routes = new ConcurrentHashMap<>();
    private final TlsDirectory directory;
    private final HostReports hosts = new HostReports();
    private final Joins joins;

    AgentRoutes(TlsDirectory directory, DirectorySync sync, KeySync keys) {
        this.directory = directory;

        this.joins = new Joins(directory, sync);
        routes.put(AgentClient.JOIN, joins::serve);
        routes.put(
                AgentClient.RENEW,
                (key, _) ->
                        Map.of(
                                TlsDirectory.CERTIFICATE,
                                directory.issue(
                                        caller(key, Machine.Role.HOST),
                                        key,
                                        List.of(),
                                        Instant.now())));
        add(
                AgentClient.STATE,
                Machine.Role.HOST,
                (caller, fields) -> {
                    hosts.add(caller, KeyReport.of(fields));
                    return sync.stateFor(caller);
                });
        add(
                AgentClient.KEYS,
                Machine.Role.HOST,
                (caller, _) -> new KeyFiles(directory).sharedWith(caller.role()));
        add(
                AgentClient.KEY_REPORTS,
                Machine.Role.MEMBER,
                (_, _) -> {
                    sync.fromTables();
                    keys.follow();
                    return reports(keys.report());
                });
        add(
                AgentClient.REFRESH,
                Machine.Role.MEMBER,
                (_, _) -> {
                    sync.fromTables();
                    return Map.of();
                });
    }

    /** Returns the reports of this member and of all hosts, by name. */
    private Map<String, String> reports(KeyReport own) {
        Map<String, KeyReport> all = new HashMap<>(Map.of(directory.self().name(), own));
        directory.machines().machines().stream()
                .filter(one -> !one.isMember())
                .forEach(host -> all.put(host.name(), hosts.of(host)));
        return all.entrySet().stream()
                .collect(
                        Collectors.toMap(
                                Map.Entry::getKey, one -> Fields.encode(one.getValue().fields())));
    }

    void add(String path, Machine.Role needed, Agent.Route route) {
        routes.put(path, (key, fields) -> route.serve(caller(key, needed), fields));
    }

    void addBeforeJoin(String path, Agent.TokenRoute route) {
        routes.put(path, (_, fields) -> joins.serveBeforeJoin(route, fields));
    }

    private Machine caller(PublicKey key, Machine.Role needed) {
        Machine caller =
                directory
                        .machines()
                        .withKey(key)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.DENIED,
                                        "this machine is not in the cluster's list of machines: was it removed?"));
        if (needed == Machine.Role.MEMBER && !caller.isMember()) {
            throw new StorageException(
                    ErrorCode.DENIED, "only a member may do this, and this machine is a host");
        }
        return caller;
    }

    Response answer(Request request) {
        try {
            return response(200, serve(request));
        } catch (StorageException e) {
            return failure(e.code(), e);
        } catch (IllegalArgumentException e) {
            return failure(ErrorCode.INVALID, e);
        } catch (RuntimeException e) {
            LOG.error("a request failed", e);
            return response(500, Map.of());
        }
    }

    private Map<String, String> serve(Request request) {
        if (request.path().equals(AgentClient.HELLO)) {
            MachineList list = directory.machines();
            return Map.of(
                    "authority",
                    list.authority(),
                    "lifetime-millis",
                    Long.toString(list.lifetimeMillis()),
                    "now-millis",
                    Long.toString(System.currentTimeMillis()));
        }
        String body = UTF_8.decode(request.body().duplicate()).toString();
        PublicKey key =
                request.header(RequestSignature.HEADER)
                        .flatMap(header ->
                                directory.ownKeys().stream()
                                        .flatMap(own ->
                                                RequestSignature.verify(
                                                        header, own, request.path(), body)
                                                        .stream())
                                        .findFirst())
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.DENIED, "the request has no valid signature"));
        return Optional.ofNullable(routes.get(request.path()))
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.WRONG_VERSION,
                                "the agent does not know this request: upgrade and restart it"))
                .serve(key, Fields.decode(body));
    }

    private static Response failure(ErrorCode code, RuntimeException e) {
        int status =
                switch (code) {
                    case DENIED -> 403;
                    case UNAVAILABLE -> 503;
                    default -> 400;
                };
        return response(
                status,
                Map.of(
                        "code",
                        Integer.toString(code.number()),
                        "message",
                        String.valueOf(e.getMessage())));
    }

    private static Response response(int status, Map<String, String> fields) {
        return Response.of(status, Fields.MEDIA_TYPE, Fields.encode(fields).getBytes(UTF_8));
    }
}
