package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares the paths that NVMe hosts have with those that discovery lists. Health and {@link
 * LastPathRule} both use it. Not thread-safe.
 *
 * <p>Any server can serve any volume, so a host needs as many paths as are listed, but not those
 * very paths. A move of mirrors therefore causes no warning, unless its source is draining.
 */
public final class PathStates {

    private final TablesView tables;
    private final KnownPaths known;

    /** The servers that listen for NVMe. */
    private final Map<ServerId, ServerRow> listeners = new TreeMap<>();

    /** The live listeners whose connections are unknown. */
    private final Set<ServerId> unreported = new TreeSet<>();

    public PathStates(TablesView tables, LeaderView leader) {
        this(
                tables,
                leader.loads()
                        .flatMap(load -> load.paths().stream())
                        .findAny()
                        .orElse(KnownPaths.NONE));
    }

    public PathStates(TablesView tables, KnownPaths known) {
        this.tables = tables;
        this.known = known;
        for (ServerRow row : tables.servers().rows()) {
            if (row.nvme().isPresent()) {
                listeners.put(row.id(), row);
                if (row.alive() && !known.connections().containsKey(row.id())) {
                    unreported.add(row.id());
                }
            }
        }
    }

    public KnownPaths known() {
        return known;
    }

    /** Returns the live servers that listen for NVMe, and whose connections are unknown. */
    public Set<ServerId> unreported() {
        return unreported;
    }

    /** Refuses a command while the connections of a live server are unknown. */
    public void requireReports() {
        Refusal.throwIfPresent(ErrorCode.UNAVAILABLE, unknownOn(unreported));
    }

    /** Returns the reason to wait for the reports of these servers, if there are any. */
    static Optional<String> unknownOn(Collection<ServerId> awaited) {
        return awaited.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the metadata leader does not know the NVMe paths on %s yet: try again in a moment"
                                .formatted(Names.all(new TreeSet<>(awaited))));
    }

    /** Returns a server's connections; empty if it is down or they are unknown. */
    public Map<HostSubsystem, NvmeConnection> on(ServerId server) {
        return isAlive(server) ? known.connections().getOrDefault(server, Map.of()) : Map.of();
    }

    /** Returns the connections of all servers. */
    public Stream<NvmeConnection> connections() {
        return listeners.keySet().stream().flatMap(server -> on(server).values().stream());
    }

    private boolean isAlive(ServerId server) {
        ServerRow row = listeners.get(server);
        return row != null && row.alive();
    }

    /** Returns the servers that discovery lists for a volume, best first. */
    public static List<NvmePort> listed(
            TablesView tables, VolumeRow volume, Collection<ServerRow> servers) {
        return NvmePaths.of(
                volume.id(),
                volume.extents().stream()
                        .flatMap(id -> tables.extents().require(id).mirrors().stream())
                        .map(mirror -> Views.serverOf(tables, mirror)),
                servers);
    }

    /**
     * Returns the paths that hosts lack now, however briefly. It reads the tables only for hosts
     * with few paths.
     */
    public Set<KnownPaths.Route> absent() {
        Map<HostSubsystem, Integer> counts = new HashMap<>();
        known.lost().keySet().forEach(key -> counts.put(key, 0));
        for (ServerRow row : listeners.values()) {
            on(row.id())
                    .keySet()
                    .forEach(key -> counts.merge(key, row.draining() ? 0 : 1, Integer::sum));
        }
        long enough =
                Math.min(
                        NvmePaths.COUNT, listeners.keySet().stream().filter(this::isAlive).count());
        Set<KnownPaths.Route> absent = new HashSet<>();
        counts.forEach((key, count) -> {
            if (count < enough && tables.table(Schema.PUBLISHED).get(key).isPresent()) {
                List<PathCondition> paths = observed(key);
                if (shortfall(paths) > 0) {
                    paths.stream()
                            .filter(path -> path.state() == PathCondition.State.UNUSED)
                            .forEach(path -> absent.add(new KnownPaths.Route(key, path.server())));
                }
            }
        });
        return absent;
    }

    /** Returns the paths of a host; empty if the subsystem is not published to it. */
    public Optional<HostPaths> of(HostSubsystem key) {
        if (tables.table(Schema.PUBLISHED).get(key).isEmpty()) {
            return Optional.empty();
        }
        List<PathCondition> paths = observed(key);
        boolean connected = paths.stream().anyMatch(PathCondition::isConnected);
        if (connected || known.lost().containsKey(key)) {
            paths = withNeeded(key, paths);
        }
        return Optional.of(new HostPaths(name(key), key.host(), state(key, paths), paths));
    }

    /** Returns the paths as reported: each absent one of a live server is unused. */
    private List<PathCondition> observed(HostSubsystem key) {
        VolumeRow volume = tables.volumes().require(key.volume());
        List<PathCondition> paths = new ArrayList<>();
        Map<NvmePort, ServerRow> others = new LinkedHashMap<>();
        listeners.values().forEach(row -> others.put(row.nvme().orElseThrow(), row));
        for (NvmePort port : listed(tables, volume, listeners.values())) {
            paths.add(path(key, Objects.requireNonNull(others.remove(port)), true));
        }
        others.values().stream()
                .filter(row -> on(row.id()).containsKey(key))
                .forEach(row -> paths.add(path(key, row, false)));
        return paths;
    }

    private PathCondition path(HostSubsystem key, ServerRow server, boolean listed) {
        Optional<NvmeConnection> connection = Optional.ofNullable(on(server.id()).get(key));
        PathCondition.State state;
        if (!isAlive(server.id())) {
            state = PathCondition.State.DOWN;
        } else if (unreported.contains(server.id())) {
            state = PathCondition.State.UNKNOWN;
        } else if (connection.isEmpty()) {
            state = PathCondition.State.UNUSED;
        } else if (!connection.get().accessible()) {
            state = PathCondition.State.INACCESSIBLE;
        } else {
            state =
                    server.draining() && !listed
                            ? PathCondition.State.OBSOLETE
                            : PathCondition.State.LIVE;
        }
        return new PathCondition(
                server.id(),
                server.nvme().orElseThrow().address(),
                listed,
                state,
                connection.filter(NvmeConnection::authenticated).isPresent(),
                connection.filter(NvmeConnection::lacksAuthentication).isPresent(),
                connection.filter(NvmeConnection::tls).isPresent());
    }

    /** Returns how many more paths the host could have now, if it has none that are unknown. */
    private static long shortfall(List<PathCondition> paths) {
        long possible =
                paths.stream()
                        .filter(path -> path.listed() && path.state() != PathCondition.State.DOWN)
                        .count();
        return possible
                - paths.stream()
                        .filter(path ->
                                path.isConnected() && path.state() != PathCondition.State.OBSOLETE)
                        .count();
    }

    /**
     * Marks the unused paths that the host needs. One is missing only if the host would still have
     * too few with all that are unknown, or that it may be about to connect.
     */
    private List<PathCondition> withNeeded(HostSubsystem key, List<PathCondition> paths) {
        long shortfall = shortfall(paths);
        if (shortfall <= 0) {
            return paths;
        }
        Predicate<PathCondition> unused = path -> path.state() == PathCondition.State.UNUSED;
        Predicate<PathCondition> overdue =
                path -> known.overdue().contains(new KnownPaths.Route(key, path.server()));
        boolean certain =
                shortfall
                        > unreported.size()
                                + paths.stream().filter(unused.and(overdue.negate())).count();
        List<PathCondition> marked = new ArrayList<>();
        for (PathCondition path : paths) {
            if (!unused.test(path) || (overdue.test(path) && !certain)) {
                marked.add(path);
            } else {
                PathCondition.State state =
                        overdue.test(path)
                                ? PathCondition.State.MISSING
                                : PathCondition.State.CONNECTING;
                marked.add(
                        new PathCondition(
                                path.server(), path.address(), true, state, false, false, false));
            }
        }
        return marked;
    }

    private HostPaths.State state(HostSubsystem key, List<PathCondition> paths) {
        long wanted = paths.stream().filter(PathCondition::listed).count();
        long live = paths.stream().filter(path -> path.state() == PathCondition.State.LIVE).count();
        if (paths.stream().noneMatch(PathCondition::isConnected)) {
            if (!unreported.isEmpty()) {
                return HostPaths.State.UNKNOWN;
            }
            return known.lost().containsKey(key)
                    ? HostPaths.State.LOST
                    : HostPaths.State.DISCONNECTED;
        }
        if (live >= wanted) {
            return HostPaths.State.HEALTHY;
        }
        return live + unreported.size() >= wanted
                ? HostPaths.State.UNKNOWN
                : HostPaths.State.DEGRADED;
    }

    private String name(HostSubsystem key) {
        String volume = Views.name(tables, key.volume());
        return key.snapshot()
                .flatMap(id -> Views.snapshot(tables, key.volume(), id))
                .map(row -> new SnapshotName(volume, row.name()).toString())
                .orElse(volume);
    }
}
