package io.ashlar.ops.notify;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems that receivers should know of at one time.
 *
 * @param problems the causes first, and then by severity
 * @param expected those that follow from maintenance mode. They are not announced, but one that was
 *     announced before has not ended either
 */
record Situation(List<Problem> problems, Set<Delivery.Announced> expected) {

    /** {@code status} counts the servers that are down, but has no problem for them. */
    static final String SERVER_DOWN = "server-down";

    static final String NO_QUORUM = "no-quorum";

    static final Situation CALM = new Situation(List.of(), Set.of());

    /** The kinds that any server causes while it is down. */
    private static final Set<String> OF_ABSENT_SERVER =
            Set.of(
                    ProblemKind.DEGRADED.id(),
                    ProblemKind.HOST_PATHS.id(),
                    ProblemKind.NO_SPARE_CAPACITY.id(),
                    ProblemKind.NOT_REDUNDANT.id());

    /**
     * Combines the leader's answers.
     *
     * @param others the problems that are not part of the status
     */
    static Situation of(Answer.Status status, Answer.Servers servers, List<Problem> others) {
        List<Problem> all = new ArrayList<>();
        for (ServerRow server : servers.servers()) {
            if (server.state() != ServerState.ALIVE) {
                all.add(
                        new Problem(
                                SERVER_DOWN,
                                server.id().name(),
                                "server '%s' is down: it sends no heartbeats"
                                        .formatted(server.id())));
            }
        }
        for (DeviceRow device : servers.devices()) {
            if (device.state() == DeviceState.FAILED) {
                all.add(
                        new Problem(
                                "device-failed",
                                device.server() + ":" + device.path(),
                                "device %s of server '%s' has failed"
                                        .formatted(device.path(), device.server())));
            }
        }
        Stream.concat(status.problems().stream(), others.stream())
                .filter(problem ->
                        !problem.is(ProblemKind.MAINTENANCE) && !problem.is(ProblemKind.DEGRADED))
                .sorted(Comparator.comparing(Situation::severity))
                .forEach(all::add);
        degraded(status).ifPresent(all::add);
        return new Situation(
                all,
                all.stream()
                        .filter(problem ->
                                followsFromMaintenance(problem, status, servers.servers()))
                        .map(Delivery.Announced::of)
                        .collect(Collectors.toSet()));
    }

    /** The situation of a peer that has had no leader for a while. */
    static Situation withoutLeader(String peer) {
        return new Situation(
                List.of(
                        new Problem(
                                NO_QUORUM,
                                peer,
                                "metadata peer %s has no leader: the group has lost its quorum, or this peer is cut off. Without a quorum, no volume can be attached or fail over"
                                        .formatted(peer))),
                Set.of());
    }

    /** All degraded volumes are one problem, because the status lists only the first ones. */
    private static Optional<Problem> degraded(Answer.Status status) {
        return status.problems().stream()
                .filter(problem -> problem.is(ProblemKind.DEGRADED))
                .findFirst()
                .map(first ->
                        ProblemKind.DEGRADED.of(
                                "",
                                status.volumesDegraded() <= 1
                                        ? first.message()
                                        : "%s volumes are degraded; for example, %s"
                                                .formatted(
                                                        status.volumesDegraded(),
                                                        first.message())));
    }

    private static boolean followsFromMaintenance(
            Problem problem, Answer.Status status, List<ServerRow> servers) {
        if (OF_ABSENT_SERVER.contains(problem.kind())) {
            return servers.stream().anyMatch(ServerRow::inMaintenance)
                    && servers.stream()
                            .allMatch(
                                    row -> row.inMaintenance() || row.state() == ServerState.ALIVE);
        }
        return servers.stream()
                .filter(ServerRow::inMaintenance)
                .anyMatch(server -> concerns(problem, server, status));
    }

    private static boolean concerns(Problem problem, ServerRow server, Answer.Status status) {
        String name = server.id().name();
        return switch (ProblemKind.withId(problem.kind())
                .map(ProblemKind::subject)
                .orElse(ProblemKind.Subject.SERVER)) {
            case SERVER, DEVICE ->
                    problem.subject().equals(name) || problem.subject().startsWith(name + ":");
            case PEER ->
                    problem.subject().equals(name)
                            || (!server.peerAddress().isLoopback()
                                    && status.peers().stream()
                                            .anyMatch(peer ->
                                                    peer.startsWith(problem.subject() + "@")
                                                            && HostPort.parse(
                                                                            peer.substring(
                                                                                    peer
                                                                                                    .lastIndexOf(
                                                                                                            '@')
                                                                                            + 1))
                                                                    .host()
                                                                    .equalsIgnoreCase(
                                                                            server.peerAddress()
                                                                                    .host())));
            default -> false;
        };
    }

    static ProblemKind.Severity severity(Problem problem) {
        if (problem.kind().equals(NO_QUORUM)) {
            return ProblemKind.Severity.STOPPED;
        }
        return ProblemKind.withId(problem.kind()).isPresent()
                ? ProblemKind.severityOf(problem.kind())
                : ProblemKind.Severity.DEGRADED;
    }

    /** Returns the situation for one receiver, which is not told that it fails itself. */
    Situation forReceiver(String name) {
        return new Situation(
                problems.stream()
                        .filter(problem ->
                                !problem.is(ProblemKind.RECEIVER_FAILING)
                                        || !problem.subject().equals(name))
                        .toList(),
                expected);
    }
}
