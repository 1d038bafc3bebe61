package io.ashlar.ops.health.notify;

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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems that receivers should know of at one time.
 *
 * @param problems the causes first, and then by severity
 * @param expected those that follow from maintenance mode. They are not announced, but one that was
 *     announced before has not ended either
 * @param hidden whether a problem might last, although it is not listed
 */
record Situation(
        List<Problem> problems,
        Set<Delivery.Announced> expected,
        Predicate<Delivery.Announced> hidden) {

    /** {@code status} counts the servers that are down, but has no problem for them. */
    static final String SERVER_DOWN = "server-down";

    static final String DEVICE_FAILED = "device-failed";

    static final String NO_QUORUM = "no-quorum";

    static final Situation CALM = new Situation(List.of(), Set.of(), _ -> false);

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
                                DEVICE_FAILED,
                                device.server() + ":" + device.path(),
                                "device %s of server '%s' has failed"
                                        .formatted(device.path(), device.server())));
            }
        }
        Stream.concat(status.problems().stream(), others.stream())
                .filter(problem ->
                        !problem.is(ProblemKind.MAINTENANCE) && !problem.is(ProblemKind.DEGRADED))
                .sorted(Comparator.comparing(problem -> severity(problem.kind())))
                .forEach(all::add);
        degraded(status).ifPresent(all::add);
        all.addAll(status.reminders());
        return new Situation(
                all,
                all.stream()
                        .filter(problem ->
                                followsFromMaintenance(problem, status, servers.servers()))
                        .map(Delivery.Announced::of)
                        .collect(Collectors.toSet()),
                hidden(status, servers.servers()));
    }

    /** The status cuts long lists short, and a server that is down reports nothing. */
    private static Predicate<Delivery.Announced> hidden(
            Answer.Status status, List<ServerRow> servers) {
        Map<String, Long> listed =
                status.problems().stream()
                        .collect(Collectors.groupingBy(Problem::kind, Collectors.counting()));
        return key ->
                (listed.getOrDefault(key.kind(), 0L) == ProblemKind.MAX_LISTED
                                && !key.subject().isEmpty())
                        || (ProblemKind.withId(key.kind())
                                        .map(ProblemKind::subject)
                                        .filter(subject ->
                                                subject == ProblemKind.Subject.SERVER
                                                        || subject == ProblemKind.Subject.DEVICE)
                                        .isPresent()
                                && servers.stream()
                                        .anyMatch(row ->
                                                row.state() != ServerState.ALIVE
                                                        && isOn(key.subject(), row)));
    }

    private static boolean isOn(String subject, ServerRow server) {
        return subject.equals(server.id().name()) || subject.startsWith(server.id().name() + ":");
    }

    /** Whether a server or a device has failed outside maintenance mode. */
    boolean hasUnplannedFailure() {
        return problems.stream()
                .map(Delivery.Announced::of)
                .anyMatch(key ->
                        Set.of(SERVER_DOWN, DEVICE_FAILED).contains(key.kind())
                                && !expected.contains(key));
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
                Set.of(),
                _ -> false);
    }

    /** All degraded volumes are one problem, because the status lists only the first ones. */
    private static Optional<Problem> degraded(Answer.Status status) {
        List<Problem> degraded =
                status.problems().stream()
                        .filter(problem -> problem.is(ProblemKind.DEGRADED))
                        .toList();
        return degraded.stream()
                .findFirst()
                .map(first ->
                        ProblemKind.DEGRADED
                                .of(
                                        "",
                                        status.volumesDegraded() <= 1
                                                ? first.message()
                                                : "%s volumes are degraded; for example, %s"
                                                        .formatted(
                                                                status.volumesDegraded(),
                                                                first.message()))
                                .withCauses(
                                        degraded.stream()
                                                .flatMap(problem -> problem.causes().stream())
                                                .distinct()
                                                .toList()));
    }

    private static boolean followsFromMaintenance(
            Problem problem, Answer.Status status, List<ServerRow> servers) {
        if (OF_ABSENT_SERVER.contains(problem.kind())) {
            return servers.stream()
                            .filter(ServerRow::inMaintenance)
                            .anyMatch(row ->
                                    row.state() != ServerState.ALIVE
                                            || !problem.is(ProblemKind.HOST_PATHS))
                    && servers.stream()
                            .allMatch(
                                    row -> row.inMaintenance() || row.state() == ServerState.ALIVE);
        }
        return servers.stream()
                .filter(ServerRow::inMaintenance)
                .anyMatch(server -> concerns(problem, server, status));
    }

    private static boolean concerns(Problem problem, ServerRow server, Answer.Status status) {
        return switch (ProblemKind.withId(problem.kind())
                .map(ProblemKind::subject)
                .orElse(ProblemKind.Subject.SERVER)) {
            case SERVER, DEVICE -> isOn(problem.subject(), server);
            case PEER ->
                    isOn(problem.subject(), server)
                            || status.peers().stream()
                                    .filter(peer -> peer.startsWith(problem.subject() + "@"))
                                    .anyMatch(peer -> sharesHost(peer, server));
            default -> false;
        };
    }

    private static boolean sharesHost(String peer, ServerRow server) {
        HostPort address = HostPort.parse(peer.substring(peer.lastIndexOf('@') + 1));
        return !address.isLoopback()
                && address.host().equalsIgnoreCase(server.peerAddress().host());
    }

    static ProblemKind.Severity severity(String kind) {
        if (kind.equals(NO_QUORUM)) {
            return ProblemKind.Severity.STOPPED;
        }
        return ProblemKind.withId(kind).isPresent()
                ? ProblemKind.severityOf(kind)
                : ProblemKind.Severity.DEGRADED;
    }

    static boolean isReminder(Problem problem) {
        return severity(problem.kind()) == ProblemKind.Severity.REMINDER;
    }

    /** Returns the situation for one receiver, which is not told that it fails itself. */
    Situation forReceiver(String name) {
        return new Situation(
                problems.stream()
                        .filter(problem ->
                                !problem.is(ProblemKind.RECEIVER_FAILING)
                                        || !problem.subject().equals(name))
                        .toList(),
                expected,
                hidden);
    }
}
