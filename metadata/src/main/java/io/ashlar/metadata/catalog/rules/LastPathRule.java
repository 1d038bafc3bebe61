package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a server can go without taking the last path of an NVMe host. It applies to
 * maintenance mode, drains and removals. A path does not count if its server is in maintenance mode
 * or draining, because that server may be stopped at any time.
 */
public final class LastPathRule {

    /** The most publications that a message names. */
    private static final int MAX_NAMED = 3;

    private final TablesView tables;
    private final ServerRow server;
    private final PathStates states;

    /** The servers whose paths remain. */
    private final Set<ServerId> staying = new HashSet<>();

    public LastPathRule(TablesView tables, LeaderView leader, ServerRow server) {
        this.tables = tables;
        this.server = server;
        this.states = new PathStates(tables, leader);
        tables.servers().rows().stream()
                .filter(row -> row.inService() && !row.id().equals(server.id()))
                .forEach(row -> staying.add(row.id()));
    }

    /**
     * Refuses to let the server be stopped if that takes a host's last path, or if this cannot be
     * told yet.
     *
     * @param action completes "server 'NAME' cannot"
     */
    public void check(String action) {
        // The host may be connected to a server that discovery does not list.
        refuse(
                awaitedOthers().isEmpty() ? ErrorCode.CONFLICT : ErrorCode.UNAVAILABLE,
                action,
                taken());
        refuse(ErrorCode.UNAVAILABLE, action, pending());
    }

    /** Refuses to remove the server while a host that has no other path may be retrying it. */
    public void checkRemoval() {
        List<HostPaths> hosts =
                states.known().lost().entrySet().stream()
                        .filter(lost -> lost.getValue().equals(server.id()))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .flatMap(key -> states.of(key).stream())
                        .filter(host -> host.state() == HostPaths.State.LOST)
                        .toList();
        refuse(ErrorCode.IN_USE, "be removed", describe("had", hosts));
        if (states.known().lost().containsValue(server.id())) {
            refuse(ErrorCode.UNAVAILABLE, "be removed", PathStates.unknownOn(awaitedOthers()));
        }
    }

    /** Returns the other servers whose first report is due. */
    private List<ServerId> awaitedOthers() {
        return states.unreported().stream().filter(id -> !id.equals(server.id())).toList();
    }

    private void refuse(ErrorCode code, String action, Optional<String> reason) {
        if (reason.isPresent()) {
            throw new Refusal(
                    code,
                    "server '%s' cannot %s: %s; --force skips this check"
                            .formatted(server.id(), action, reason.get()));
        }
    }

    /** Says why the server must not be stopped now; empty if it may be. */
    public Optional<String> risk() {
        return taken().or(this::pending);
    }

    private Optional<String> taken() {
        return describe("has", dependent().toList());
    }

    /** Like {@link #risk}, but only for the hosts that are not about to connect another path. */
    public Optional<String> lastingRisk() {
        return describe(
                "has",
                dependent()
                        .filter(host ->
                                remaining(host)
                                        .noneMatch(path ->
                                                path.state() == PathCondition.State.CONNECTING))
                        .toList());
    }

    /** Returns the hosts that are known to have their last path on the server. */
    private Stream<HostPaths> dependent() {
        return withoutKnownPath(states.on(server.id()).keySet())
                .filter(host -> remaining(host).noneMatch(LastPathRule::isUnknown));
    }

    private Stream<HostPaths> withoutKnownPath(Collection<HostSubsystem> keys) {
        return keys.stream()
                .filter(key -> !keepsAPath(key))
                .sorted()
                .flatMap(key -> states.of(key).stream());
    }

    /** An inaccessible path counts only if the one that goes is no better. */
    private boolean keepsAPath(HostSubsystem key) {
        NvmeConnection going = states.on(server.id()).get(key);
        for (ServerId other : staying) {
            NvmeConnection kept = states.on(other).get(key);
            if (kept != null && (kept.accessible() || (going != null && !going.accessible()))) {
                return true;
            }
        }
        return false;
    }

    private Stream<PathCondition> remaining(HostPaths host) {
        return host.paths().stream().filter(path -> staying.contains(path.server()));
    }

    private static boolean isUnknown(PathCondition path) {
        return path.state() == PathCondition.State.UNKNOWN;
    }

    /** Returns the servers whose reports would be needed to rule out that a last path goes. */
    private Set<ServerId> undecidedBy() {
        Set<ServerId> servers = new TreeSet<>();
        if (states.unreported().contains(server.id())) {
            tables.table(Schema.PUBLISHED)
                    .scan((key, _) -> {
                        if (servers.isEmpty() && !keepsAPath(key)) {
                            servers.add(server.id());
                        }
                    });
        } else {
            withoutKnownPath(states.on(server.id()).keySet())
                    .flatMap(this::remaining)
                    .filter(LastPathRule::isUnknown)
                    .forEach(path -> servers.add(path.server()));
        }
        return servers;
    }

    private Optional<String> pending() {
        return PathStates.unknownOn(undecidedBy());
    }

    /** Whether the server may have hosts, and its report is due. */
    public boolean awaitsReport() {
        return states.unreported().contains(server.id())
                && !tables.table(Schema.PUBLISHED).rows().isEmpty();
    }

    private Optional<String> describe(String verb, List<HostPaths> hosts) {
        if (hosts.isEmpty()) {
            return Optional.empty();
        }
        String named =
                hosts.stream()
                        .limit(MAX_NAMED)
                        .map(host -> "NVMe host %s to '%s'".formatted(host.host(), host.name()))
                        .collect(Collectors.joining(", of "));
        String more =
                hosts.size() > MAX_NAMED ? ", and " + (hosts.size() - MAX_NAMED) + " more" : "";
        return Optional.of(
                "it %s the last path of %s%s%s: %s"
                        .formatted(
                                verb,
                                named,
                                more,
                                causes(hosts.getFirst()),
                                remedy(hosts.getFirst())));
    }

    private String causes(HostPaths host) {
        List<String> causes = new ArrayList<>();
        for (PathCondition path : host.paths()) {
            if (!path.server().equals(server.id())) {
                causes.add(path.server() + " " + cause(path));
            }
        }
        return causes.isEmpty() ? "" : " (" + String.join(", ", causes) + ")";
    }

    private String cause(PathCondition path) {
        ServerRow row = tables.servers().require(path.server());
        if (row.inMaintenance()) {
            return "is in maintenance mode";
        }
        if (path.state() == PathCondition.State.DOWN) {
            return "is down";
        }
        if (row.draining()) {
            return "is draining";
        }
        return path.isConnected() ? "cannot serve the volume" : "is not connected";
    }

    private String remedy(HostPaths host) {
        Optional<PathCondition> free =
                remaining(host).filter(path -> !path.isConnected()).findFirst();
        if (free.isPresent()) {
            return host.connectAdvice(free.get().address());
        }
        if (host.paths().stream().allMatch(path -> path.server().equals(server.id()))) {
            return "start another server with --nvme and connect the host to it, or disconnect the host";
        }
        return "return one of these servers to service, or wait until a drain has moved its mirrors and connect the host again";
    }
}
