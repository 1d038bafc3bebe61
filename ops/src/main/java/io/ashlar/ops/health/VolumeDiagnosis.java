package io.ashlar.ops.health;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.volume.Conditions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Diagnoses a volume, and reports each cause once. */
public final class VolumeDiagnosis {

    private VolumeDiagnosis() {}

    /** Explains a volume's problems and the failures that it would survive. */
    public static Explanation ask(MetadataClient metadata, VolumeView view, ClusterTables tables) {
        String name = VolumeReference.of(view);
        ClusterTables cluster = withScheduleProblems(metadata, name, tables);
        VolumeCondition condition =
                Conditions.of(metadata, List.of(view.volume().id())).get(view.volume().id());
        if (condition == null) {
            throw new StorageException(ErrorCode.NOT_FOUND, "volume '" + name + "' was deleted");
        }
        NvmeDiagnosis nvme = new NvmeDiagnosis(view, cluster);
        HostDiagnosis hosts = new HostDiagnosis(Conditions.ofHosts(metadata, view));
        List<Finding> findings =
                Stream.of(
                                new CauseFindings(view, condition, cluster).merged(),
                                ProblemFindings.ofVolume(cluster.problems(), name),
                                DataDiagnosis.of(name, condition, cluster),
                                nvme.finding().stream().toList(),
                                hosts.findings())
                        .flatMap(List::stream)
                        .distinct()
                        .toList();
        String outlook = Outlook.of(condition, view.volume().policy());
        return Explanation.of(
                "volume " + name,
                findings,
                outlook.isEmpty()
                        ? ""
                        : Stream.of(outlook, hosts.outlook(), nvme.outlook())
                                .filter(part -> !part.isEmpty())
                                .collect(Collectors.joining(" ")));
    }

    /** The cluster's problems do not name all volumes of a selector. */
    private static ClusterTables withScheduleProblems(
            MetadataClient metadata, String volume, ClusterTables cluster) {
        if (cluster.problems().stream()
                .noneMatch(problem ->
                        problem.is(ProblemKind.SELECTOR_FAILING)
                                || problem.is(ProblemKind.SELECTOR_BLOCKED))) {
            return cluster;
        }
        List<Problem> own =
                metadata.ask(new Query.ListScheduleProblems(volume), Answer.ScheduleProblems.class)
                        .problems();
        return cluster.with(
                Stream.concat(cluster.problems().stream(), own.stream()).distinct().toList());
    }
}
