package io.ashlar.ops.explain;

import io.ashlar.metadata.model.Advice;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.Comparator;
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
public final class ClusterDiagnosis {

    private final ClusterTables cluster;
    private final Map<Cause, Impact> causes = new LinkedHashMap<>();

    private ClusterDiagnosis(ClusterTables cluster) {
        this.cluster = cluster;
    }

    /**
     * Explains a cluster.
     *
     * @param volumes the volumes to examine; healthy ones may be omitted
     * @return the most urgent first; empty if the cluster is healthy
     */
    public static List<Explanation> of(ClusterTables cluster, List<VolumeView> volumes) {
        return of(cluster, volumes, Map.of());
    }

    static List<Explanation> of(
            ClusterTables cluster,
            List<VolumeView> volumes,
            Map<VolumeId, VolumeCondition> conditions) {
        ClusterDiagnosis diagnosis = new ClusterDiagnosis(cluster);
        volumes.forEach(view ->
                diagnosis.examine(view, Optional.ofNullable(conditions.get(view.volume().id()))));
        List<Explanation> all = new ArrayList<>();
        cluster.servers().keySet().forEach(server -> diagnosis.explain(server).ifPresent(all::add));
        Optional.ofNullable(diagnosis.causes.get(new Cause.NoPlace()))
                .ifPresent(impact ->
                        all.add(
                                Explanation.of(
                                        "cluster",
                                        List.of(impact.finding("mirrors cannot be placed")))));
        diagnosis.causes.forEach((cause, impact) -> {
            if (cause instanceof Cause.Locked(MasterId master)) {
                String headline = "no server has master key '" + master.name() + "'";
                all.add(Explanation.of("cluster", List.of(impact.finding(headline))));
            } else if (cause instanceof Cause.OfVolume(var kind, var servers, String subject)) {
                all.add(
                        Explanation.of(
                                "cluster",
                                List.of(impact.finding(headline(kind, servers, subject)))));
            }
        });
        Optional.ofNullable(diagnosis.causes.get(new Cause.TooFewCopies()))
                .ifPresent(impact ->
                        all.add(Explanation.of("cluster", List.of(impact.waitingWrites()))));
        all.addAll(ProblemFindings.ofCluster(cluster.problems()));
        all.sort(Comparator.comparing(Explanation::urgency));
        return List.copyOf(all);
    }

    private static String headline(VolumeFault.Kind kind, List<ServerId> servers, String subject) {
        if (!subject.isEmpty()) {
            return "clones need snapshot " + subject;
        }
        return (kind == VolumeFault.Kind.POWER_LOSS
                        ? "after a power loss, volumes wait for "
                        : "volumes depend on ")
                + Count.list(servers);
    }

    private void examine(VolumeView view, Optional<VolumeCondition> condition) {
        new CauseFindings(
                        view, condition.orElseGet(() -> MirrorEstimate.of(view, cluster)), cluster)
                .byCause()
                .forEach((cause, finding) ->
                        causes.computeIfAbsent(cause, _ -> new Impact())
                                .add(VolumeReference.of(view), finding));
    }

    private Optional<Explanation> explain(ServerId server) {
        List<Finding> findings = new ArrayList<>();
        causes.forEach((cause, impact) ->
                headline(cause, server)
                        .map(impact::finding)
                        .map(finding ->
                                cause instanceof Cause.Behind
                                        ? withTotalProgress(finding, impact)
                                        : finding)
                        .ifPresent(findings::add));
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
                                        + Progress.of(cluster.reports(), volumes).sentence(),
                                finding.advice())
                        .since(finding.sinceMillis());
    }

    /** The headline for a cause; empty if the cause does not concern this server. */
    private Optional<String> headline(Cause cause, ServerId asked) {
        return switch (cause) {
            case Cause.ServerGone(ServerId server) -> only(server, asked, server + " is down");
            case Cause.DeviceFailed(ServerId server, var device) ->
                    only(server, asked, "the device " + cluster.path(device) + " has failed");
            case Cause.Behind(ServerId server) -> only(server, asked, server + " is resyncing");
            case Cause.KeptOut(ServerId server, var device) ->
                    only(
                            server,
                            asked,
                            "writes do not wait for "
                                    + (cluster.slow(device)
                                            ? "a slow device of "
                                            : "the mirrors on ")
                                    + server);
            case Cause.RolledBack(ServerId server) ->
                    only(server, asked, server + " was rolled back to an older state");
            case Cause.Leaving(ServerId server) ->
                    only(server, asked, "mirrors are moving off " + server);
            case Cause.Suspect(ServerId server) -> only(server, asked, server + " lost power");
            case Cause.Damaged(ServerId server) -> only(server, asked, server + " has bad blocks");
            case Cause.CutOff(ServerId server) -> only(server, asked, server + " is cut off");
            case Cause.DeviceHung(ServerId server) ->
                    only(server, asked, "a device of " + server + " hangs");
            // These causes are reported separately. A full device, for example, also affects
            // healthy volumes.
            case Cause.NoPlace(),
                    Cause.OfVolume(_, _, _),
                    Cause.DeviceFull(_, _),
                    Cause.DeviceSlow(_, _),
                    Cause.Locked(_),
                    Cause.TooFewCopies() ->
                    Optional.empty();
        };
    }

    private static Optional<String> only(ServerId server, ServerId asked, String headline) {
        return server.equals(asked) ? Optional.of(headline) : Optional.empty();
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
