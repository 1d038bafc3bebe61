package io.ashlar.ops.explain;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Diagnoses a volume, and reports each cause once. */
public final class VolumeDiagnosis {

    private VolumeDiagnosis() {}

    /** Explains a volume's problems and the effect of one more failure, from its in-sync sets. */
    public static Explanation of(VolumeView view, ClusterTables cluster) {
        return explain(view, MirrorEstimate.of(view, cluster), cluster, List.of(), "");
    }

    /** Explains a volume's problems and the failures that it would survive. */
    public static Explanation ask(MetadataClient metadata, VolumeView view, ClusterTables tables) {
        ClusterTables cluster = withScheduleProblems(metadata, VolumeReference.of(view), tables);
        return Conditions.of(metadata, view.volume().id())
                .map(condition ->
                        explain(
                                view,
                                condition,
                                cluster,
                                Conditions.ofHosts(metadata::ask, view),
                                ""))
                .orElseGet(() ->
                        explain(
                                view,
                                MirrorEstimate.of(view, cluster),
                                cluster,
                                List.of(),
                                " This counts only mirrors, because the metadata leader runs an earlier version."));
    }

    /** The cluster's problems do not name all volumes of a selector. */
    private static ClusterTables withScheduleProblems(
            MetadataClient metadata, String volume, ClusterTables cluster) {
        if (cluster.problems().stream()
                .map(Problem::kind)
                .noneMatch(
                        Set.of(ProblemKind.SELECTOR_FAILING.id(), ProblemKind.SELECTOR_BLOCKED.id())
                                ::contains)) {
            return cluster;
        }
        List<Problem> own =
                metadata.ask(new Query.ListScheduleProblems(volume), Answer.ScheduleProblems.class)
                        .problems();
        return cluster.with(
                Stream.concat(cluster.problems().stream(), own.stream()).distinct().toList());
    }

    private static Explanation explain(
            VolumeView view,
            VolumeCondition condition,
            ClusterTables cluster,
            List<HostPaths> paths,
            String caveat) {
        String name = VolumeReference.of(view);
        NvmeDiagnosis nvme = new NvmeDiagnosis(view, cluster);
        List<Finding> findings =
                new ArrayList<>(new CauseFindings(view, condition, cluster).merged());
        Stream.concat(
                        ProblemFindings.ofVolume(cluster.problems(), name).stream(),
                        DataDiagnosis.of(name, condition, cluster).stream())
                .distinct()
                .forEach(findings::add);

        nvme.finding().ifPresent(findings::add);
        HostDiagnosis hosts = new HostDiagnosis(paths);
        findings.addAll(hosts.findings());

        String outlook = Outlook.of(condition, view.volume().policy());
        return Explanation.of(
                "volume " + name,
                findings,
                outlook.isEmpty()
                        ? ""
                        : Stream.of(outlook + caveat, hosts.outlook(), nvme.outlook())
                                .filter(part -> !part.isEmpty())
                                .collect(Collectors.joining(" ")));
    }
}
