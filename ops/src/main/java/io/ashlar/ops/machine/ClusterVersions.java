package io.ashlar.ops.machine;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.report.Warning;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The software versions of the running metadata peers and servers.
 *
 * @param versions the processes of each version, sorted by version
 */
public record ClusterVersions(List<Processes> versions) {

    /** The version of a running process that has not answered. */
    private static final String UNKNOWN = "unknown";

    /** Only the releases with this number report no version. */
    private static final String UNREPORTED = "0.1.0";

    /** The number of names of each kind that the text lists. */
    private static final int MAX_NAMES = 5;

    /** The names of the processes that run one version. */
    public record Processes(String version, List<String> metadataPeers, List<String> servers) {

        private String text() {
            return Stream.of(names("metadata peer", metadataPeers), names("server", servers))
                    .flatMap(Optional::stream)
                    .collect(Collectors.joining(" and ", version + " on ", ""));
        }

        private static Optional<String> names(String kind, List<String> names) {
            if (names.isEmpty()) {
                return Optional.empty();
            }
            int omitted = names.size() - MAX_NAMES;
            return Optional.of(
                    kind
                            + (names.size() == 1 ? " " : "s ")
                            + names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                            + (omitted > 0 ? " (" + omitted + " more)" : ""));
        }
    }

    /**
     * Groups the processes by version. Servers that are down are left out.
     *
     * @param peers the answer of each running metadata peer, by its name
     */
    public static ClusterVersions of(Map<String, Optional<String>> peers, Answer.Servers cluster) {
        Map<String, Optional<String>> servers = new HashMap<>();
        for (ServerRow server : cluster.servers()) {
            if (server.alive()) {
                servers.put(
                        server.id().name(),
                        Optional.ofNullable(cluster.reports().get(server.id()))
                                .map(ServerReport::version));
            }
        }
        return new ClusterVersions(
                Stream.concat(peers.values().stream(), servers.values().stream())
                        .map(ClusterVersions::version)
                        .distinct()
                        .sorted()
                        .map(version ->
                                new Processes(
                                        version,
                                        running(version, peers),
                                        running(version, servers)))
                        .toList());
    }

    private static String version(Optional<String> answer) {
        return answer.map(version -> version.isEmpty() ? UNREPORTED : version).orElse(UNKNOWN);
    }

    private static List<String> running(String version, Map<String, Optional<String>> answers) {
        return answers.entrySet().stream()
                .filter(answer -> version(answer.getValue()).equals(version))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Whether the processes that have answered run more than one version. */
    @JsonProperty
    public boolean upgradeUnfinished() {
        return known().count() > 1;
    }

    private Stream<Processes> known() {
        return versions.stream().filter(processes -> !processes.version().equals(UNKNOWN));
    }

    /** Returns the warning of {@code ashlar doctor} about an unfinished upgrade. */
    public Optional<Warning> warning() {
        boolean servers = known().filter(processes -> !processes.servers().isEmpty()).count() > 1;
        return upgradeUnfinished()
                ? Optional.of(
                        new Warning(
                                "version",
                                servers ? "servers" : "cluster",
                                "the cluster runs several versions (%s): finish the upgrade"
                                        .formatted(details())))
                : Optional.empty();
    }

    /** Returns the one version of all processes, or else the processes of each version. */
    public String text() {
        if (versions.size() > 1) {
            return (upgradeUnfinished() ? "upgrade unfinished: " : "") + details();
        }
        return versions.isEmpty() ? UNKNOWN : versions.getFirst().version();
    }

    private String details() {
        return versions.stream().map(Processes::text).collect(Collectors.joining("; "));
    }
}
