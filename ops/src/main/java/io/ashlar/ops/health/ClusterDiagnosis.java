package io.ashlar.ops.health;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.ops.report.Count;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Diagnoses a whole cluster. Each cause is reported once, with the volumes that it affects: a
 * failed server is one problem, however many volumes have a mirror on it.
 */
final class ClusterDiagnosis {

    private final ClusterTables cluster;
    private final Map<Cause, Impact> causes = new LinkedHashMap<>();
    private final Map<ServerId, List<Finding>> ofServers = new HashMap<>();
    private final List<Explanation> ofCluster = new ArrayList<>();

    private ClusterDiagnosis(ClusterTables cluster) {
        this.cluster = cluster;
    }

    /**
     * Explains a cluster.
     *
     * @param volumes the volumes to examine; healthy ones may be omitted
     * @return the most urgent first; empty if the cluster is healthy
     */
    static List<Explanation> of(ClusterTables cluster, List<ExaminedVolume> volumes) {
        ClusterDiagnosis diagnosis = new ClusterDiagnosis(cluster);
        volumes.forEach(diagnosis::examine);
        diagnosis.causes.forEach(diagnosis::report);
        List<Explanation> all = new ArrayList<>();
        cluster.servers().keySet().forEach(server -> diagnosis.explain(server).ifPresent(all::add));
        all.addAll(diagnosis.ofCluster);
        all.addAll(ProblemFindings.ofCluster(cluster.problems()));
        all.sort(Comparator.comparing(Explanation::urgency));
        return List.copyOf(all);
    }

    private static String headline(VolumeFault.Kind kind, List<ServerId> servers, String subject) {
        return switch (kind) {
            case NO_SOURCE -> "the source of a restore or import cannot be read";
            case POWER_LOSS -> "after a power loss, volumes wait for " + Count.list(servers);
            default ->
                    subject.isEmpty()
                            ? "volumes depend on " + Count.list(servers)
                            : "clones need snapshot " + subject;
        };
    }

    private void examine(ExaminedVolume volume) {
        new CauseFindings(volume.view(), volume.condition(), cluster)
                .byCause()
                .forEach((cause, finding) ->
                        causes.computeIfAbsent(cause, _ -> new Impact())
                                .add(VolumeReference.of(volume.view()), finding));
    }

    private Optional<Explanation> explain(ServerId server) {
        List<Finding> findings = new ArrayList<>(ofServers.getOrDefault(server, List.of()));
        ServerDiagnosis.own(server, cluster, causes.keySet()).forEach(findings::add);
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(Explanation.of("server " + server, findings));
    }

    /** Reports the combined progress if several volumes are resyncing. */
    private Finding withTotalProgress(Finding finding, Impact impact) {
        Set<String> volumes = impact.names();
        return volumes.size() == 1
                ? finding
                : new Finding(
                                finding.urgency(),
                                finding.what(),
                                finding.why(),
                                "Its mirrors are resyncing from the in-sync mirrors."
                                        + Progress.of(cluster.reports(), volumes),
                                finding.advice())
                        .since(finding.sinceMillis());
    }

    /** Gives a cause its headline, under its server or else under the cluster. */
    private void report(Cause cause, Impact impact) {
        switch (cause) {
            case Cause.ServerGone(var server) -> add(server, impact.finding(server + " is down"));
            case Cause.DeviceFailed(var server, var device) ->
                    add(
                            server,
                            impact.finding("the device " + cluster.path(device) + " has failed"));
            case Cause.Behind(var server) ->
                    add(
                            server,
                            withTotalProgress(impact.finding(server + " is resyncing"), impact));
            case Cause.KeptOut(var server, var device) -> {
                String part = cluster.slow(device) ? "a slow device of " : "the mirrors on ";
                add(server, impact.finding("writes do not wait for " + part + server));
            }
            case Cause.RolledBack(var server) ->
                    add(server, impact.finding(server + " was rolled back to an older state"));
            case Cause.Leaving(var server) ->
                    add(server, impact.finding("mirrors are moving off " + server));
            case Cause.Suspect(var server) -> add(server, impact.finding(server + " lost power"));
            case Cause.Damaged(var server) ->
                    add(server, impact.finding(server + " has bad blocks"));
            case Cause.CutOff(var server) -> add(server, impact.finding(server + " is cut off"));
            case Cause.DeviceHung(var server) ->
                    add(server, impact.finding("a device of " + server + " hangs"));
            case Cause.NoPlace() -> add(impact.finding("mirrors cannot be placed"));
            case Cause.Locked(MasterId master) ->
                    add(impact.finding("no server has master key '" + master.name() + "'"));
            case Cause.OfVolume(var kind, var servers, String subject) ->
                    add(impact.finding(headline(kind, servers, subject)));
            case Cause.TooFewCopies() -> add(impact.waitingWrites());
            // The server's own findings have these, because they also affect healthy volumes.
            case Cause.DeviceFull _, Cause.DeviceSlow _ -> {}
        }
    }

    private void add(ServerId server, Finding finding) {
        ofServers.computeIfAbsent(server, _ -> new ArrayList<>()).add(finding);
    }

    private void add(Finding finding) {
        ofCluster.add(Explanation.of("cluster", List.of(finding)));
    }

    /** The volumes that one cause affects, with one example finding per urgency. */
    private static final class Impact {
        private final Map<Urgency, List<String>> volumes = new TreeMap<>();
        private final Map<Urgency, Finding> examples = new TreeMap<>();
        private final Map<Urgency, Set<String>> remedies = new TreeMap<>();

        void add(String volume, Finding finding) {
            volumes.computeIfAbsent(finding.urgency(), _ -> new ArrayList<>()).add(volume);
            examples.putIfAbsent(finding.urgency(), finding);
            remedies.computeIfAbsent(finding.urgency(), _ -> new HashSet<>()).add(finding.todo());
        }

        Set<String> names() {
            return volumes.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        }

        Finding finding(String headline) {
            List<String> phrases = new ArrayList<>();
            volumes.forEach((urgency, names) -> phrases.add(phrase(urgency, names)));
            Finding worst = examples.values().iterator().next();
            return new Finding(
                            worst.urgency(),
                            headline + ": " + String.join("; ", phrases),
                            worst.why(),
                            examples.values().stream()
                                    .map(Finding::doing)
                                    .distinct()
                                    .collect(Collectors.joining(" ")),
                            todo(worst))
                    .since(worst.sinceMillis());
        }

        Finding waitingWrites() {
            Finding example = examples.values().iterator().next();
            return new Finding(
                    example.urgency(),
                    "writes to "
                            + Count.names(names().stream().sorted().toList(), "volume")
                            + " wait: too few copies are in sync",
                    example.why(),
                    example.doing(),
                    todo(example));
        }

        /** The advice for the first volume, which may not fit the others. */
        private Advice todo(Finding first) {
            return remedies.getOrDefault(first.urgency(), Set.of()).size() > 1
                    ? Advice.of(
                            "%s Then run this command again for the other volumes.", first.advice())
                    : first.advice();
        }

        private static String phrase(Urgency urgency, List<String> names) {
            String all = Count.names(names, "volume");
            boolean one = names.size() == 1;
            return switch (urgency) {
                case STOPPED -> "I/O on " + all + " is blocked";
                case UNKNOWN -> "I/O on " + all + " may be blocked";
                case AT_RISK -> all + (one ? " has" : " have") + " only one usable mirror";
                case DEGRADED -> all + (one ? " has" : " have") + " reduced redundancy";
                case NOTICE, HEALTHY -> all + (one ? " has" : " have") + " full redundancy";
            };
        }
    }
}
