package io.ashlar.ops.health;

import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.metadata.model.ProblemKind;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Diagnoses the paths that the NVMe hosts of a volume have connected. */
record HostDiagnosis(List<HostPaths> hosts) {

    /** The most hosts that the findings, or the outlook, name. */
    private static final int MAX_NAMED = 10;

    List<Finding> findings() {
        return hosts.stream()
                .flatMap(host ->
                        Stream.concat(missing(host).stream(), unauthenticated(host).stream()))
                .sorted(Comparator.comparing(Finding::urgency))
                .limit(MAX_NAMED)
                .toList();
    }

    private static Optional<Finding> missing(HostPaths host) {
        List<PathCondition> missing = host.in(PathCondition.State.MISSING);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        int live = host.in(PathCondition.State.LIVE).size();
        String advice = host.connectAdvice(missing.getFirst().address());
        return Optional.of(
                new Finding(
                        host.usable() == 0
                                ? Urgency.STOPPED
                                : live <= 1 ? Urgency.AT_RISK : Urgency.DEGRADED,
                        "NVMe host %s has %d of %d paths to %s"
                                .formatted(host.host(), live, host.wanted(), host.name()),
                        "it is not connected to " + servers(missing),
                        "Maintenance mode and drains refuse to take its last path.",
                        Advice.of(advice).asSentence()));
    }

    private static Optional<Finding> unauthenticated(HostPaths host) {
        return Optional.of(host.unauthenticated())
                .filter(paths -> !paths.isEmpty())
                .map(paths ->
                        new Finding(
                                Urgency.of(ProblemKind.HOST_UNAUTHENTICATED),
                                "NVMe host %s is connected to %s without authentication"
                                        .formatted(host.host(), host.name()),
                                "it had connected before its secret was added on " + servers(paths),
                                "A controller without the secret works until it reconnects, and is removed then.",
                                Advice.of(HostPaths.authenticationAdvice()).asSentence()));
    }

    private static String servers(List<PathCondition> paths) {
        return paths.stream()
                .map(path -> "%s (%s)".formatted(path.address(), path.server()))
                .collect(Collectors.joining(", "));
    }

    /** A sentence for each of the first hosts. */
    String outlook() {
        return hosts.stream()
                .limit(MAX_NAMED)
                .map(HostDiagnosis::outlook)
                .collect(Collectors.joining(" "));
    }

    private static String outlook(HostPaths host) {
        return switch (host.state()) {
            case HEALTHY, DEGRADED ->
                    "Host %s has %s to %s."
                            .formatted(
                                    host.host(),
                                    host.usable() == 1 ? "1 path" : host.usable() + " paths",
                                    host.name());
            case LOST ->
                    "Host %s has lost its last path to %s.".formatted(host.host(), host.name());
            case DISCONNECTED ->
                    "Host %s is not connected to %s.".formatted(host.host(), host.name());
            case UNKNOWN ->
                    "The paths of host %s to %s are unknown.".formatted(host.host(), host.name());
        };
    }
}
