package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LastPathRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.PathStates;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The health of NVMe hosts: their paths, and the problems with those. A host that is not connected
 * has no problem, unless it has lost its last path with a server. Not thread-safe.
 */
public final class HostHealth {

    private final TablesView tables;
    private final LeaderView leader;
    private final PathStates states;

    public HostHealth(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
        this.states = new PathStates(tables, leader);
    }

    /** Returns the paths of the hosts of a volume, and then those of its snapshots. */
    public Answer of(Query.ListHostPaths query) {
        VolumeId id = query.volume();
        List<HostSubsystem> keys = new ArrayList<>();
        tables.volumes().get(id).stream()
                .flatMap(volume -> volume.publications().hosts().stream())
                .forEach(row -> keys.add(new HostSubsystem(row.node(), id, Optional.empty())));
        for (SnapshotRow snapshot : Views.snapshots(tables, id)) {
            snapshot.publications()
                    .hosts()
                    .forEach(row ->
                            keys.add(
                                    new HostSubsystem(row.node(), id, Optional.of(snapshot.id()))));
        }
        return new Answer.HostPathList(paths(keys.stream()).toList());
    }

    /** Says whether the hosts have connected to a server, and whether that can be told. */
    public Answer of(Query.ShowServerPaths query) {
        ServerId server = query.server();
        ServerRow row = Views.server(tables, server);
        List<HostPaths> hosts =
                paths(
                                states.absent().stream()
                                        .filter(route -> route.server().equals(server))
                                        .map(KnownPaths.Route::subsystem)
                                        .sorted())
                        .toList();
        boolean connecting =
                hosts.stream()
                        .flatMap(host -> host.in(PathCondition.State.CONNECTING).stream())
                        .anyMatch(path -> path.server().equals(server));
        LastPathRule rule = new LastPathRule(tables, leader, row);
        return new Answer.ServerPaths(
                connecting || rule.awaitsReport(),
                byHost(hosts.stream().filter(HostHealth::lacksPaths))
                        .map(HostHealth::missing)
                        .map(Problem::message)
                        .toList(),
                List.of());
    }

    private Stream<HostPaths> paths(Stream<HostSubsystem> keys) {
        return keys.flatMap(key -> states.of(key).stream());
    }

    private static boolean lacksPaths(HostPaths host) {
        return !host.in(PathCondition.State.MISSING).isEmpty();
    }

    private Stream<HostPaths> lackingPaths() {
        return paths(
                        states.known().overdue().stream()
                                .map(KnownPaths.Route::subsystem)
                                .distinct()
                                .sorted())
                .filter(HostHealth::lacksPaths);
    }

    /** Returns the number of paths that hosts have connected. */
    public int connectedPaths() {
        return (int) states.connections().count();
    }

    /** Returns the number of paths to live servers that hosts should have and do not. */
    public int missingPaths() {
        return lackingPaths().mapToInt(host -> host.in(PathCondition.State.MISSING).size()).sum();
    }

    /** Returns the number of paths on which a host with a secret has not authenticated. */
    public int unauthenticatedPaths() {
        return (int) states.connections().filter(NvmeConnection::lacksAuthentication).count();
    }

    /** Returns the number of live servers whose paths are unknown. */
    public int unreportedServers() {
        return states.unreported().size();
    }

    /** Describes the first hosts with each kind of problem, and the drains that endanger hosts. */
    public List<Problem> problems() {
        Stream<HostSubsystem> unauthenticated =
                states.connections()
                        .filter(NvmeConnection::lacksAuthentication)
                        .map(NvmeConnection::subsystem)
                        .distinct()
                        .sorted();
        return Stream.of(
                        byHost(lackingPaths()).map(HostHealth::missing),
                        byHost(paths(unauthenticated)).map(HostHealth::unauthenticated),
                        Views.liveServers(tables).stream()
                                .flatMap(server -> unreadableKeys(server).stream()),
                        tables.servers().rows().stream()
                                .filter(ServerRow::draining)
                                .flatMap(row -> lastPath(row).stream()))
                .flatMap(problems -> problems)
                .toList();
    }

    /** Groups the publications of the first hosts. The input must be sorted by host. */
    private static Stream<List<HostPaths>> byHost(Stream<HostPaths> sorted) {
        Map<String, List<HostPaths>> hosts = new LinkedHashMap<>();
        sorted.takeWhile(one ->
                        hosts.size() < ProblemKind.MAX_LISTED || hosts.containsKey(one.host()))
                .forEachOrdered(
                        one -> hosts.computeIfAbsent(one.host(), _ -> new ArrayList<>()).add(one));
        return hosts.values().stream();
    }

    private static Problem missing(List<HostPaths> volumes) {
        HostPaths worst = Collections.min(volumes, Comparator.comparingInt(HostPaths::usable));
        List<PathCondition> missing = worst.in(PathCondition.State.MISSING);
        return ProblemKind.HOST_PATHS.of(
                worst.host(),
                "NVMe host %s has %s of %s paths to '%s'%s, and is not connected to %s: %s"
                        .formatted(
                                worst.host(),
                                worst.in(PathCondition.State.LIVE).size(),
                                worst.wanted(),
                                worst.name(),
                                volumes.size() > 1
                                        ? " (and lacks paths to %s more)"
                                                .formatted(volumes.size() - 1)
                                        : "",
                                servers(missing),
                                worst.connectAdvice(missing.getFirst().address())));
    }

    private static Problem unauthenticated(List<HostPaths> volumes) {
        HostPaths first = volumes.getFirst();
        return ProblemKind.HOST_UNAUTHENTICATED.of(
                first.host(),
                "NVMe host %s has a secret, but is connected to '%s'%s through %s without authentication, and a controller without the secret is removed at its next reconnect: %s"
                        .formatted(
                                first.host(),
                                first.name(),
                                volumes.size() > 1
                                        ? " (and %s more)".formatted(volumes.size() - 1)
                                        : "",
                                servers(first.unauthenticated()),
                                HostPaths.authenticationAdvice()));
    }

    private Optional<Problem> unreadableKeys(ServerId server) {
        long count = leader.report(server).load().hostKeys().unreadable();
        return count == 0
                ? Optional.empty()
                : Optional.of(
                        ProblemKind.HOST_KEYS_UNREADABLE.of(
                                server.name(),
                                "server '%s' cannot decrypt %s of the NVMe hosts' keys, so those hosts cannot authenticate: copy sealing.key from another machine to its TLS directory"
                                        .formatted(server, count)));
    }

    private static String servers(List<PathCondition> paths) {
        return paths.stream().map(path -> path.server().name()).collect(Collectors.joining(", "));
    }

    /** A drain takes long, and a host can lose its other paths after the drain has begun. */
    private Optional<Problem> lastPath(ServerRow server) {
        return new LastPathRule(tables, leader, server)
                .lastingRisk()
                .map(risk ->
                        ProblemKind.LAST_PATH.of(
                                server.id().name(),
                                "server '%s' is draining, but must not be stopped, because %s"
                                        .formatted(server.id(), risk)));
    }
}
