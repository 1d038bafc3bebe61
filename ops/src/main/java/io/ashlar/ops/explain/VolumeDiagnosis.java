package io.ashlar.ops.explain;

import io.ashlar.common.api.Internal;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;

/** Diagnoses a volume, and reports each cause once. */
public final class VolumeDiagnosis {

    private VolumeDiagnosis() {}

    /** Explains a volume's problems and the effect of one more failure, from its in-sync sets. */
    public static Explanation of(VolumeView view, ClusterTables cluster) {
        return explain(view, MirrorEstimate.of(view, cluster), cluster, "");
    }

    /** Explains a volume's problems and the failures that it would survive. */
    @Internal
    public static Explanation ask(MetadataClient metadata, VolumeView view, ClusterTables cluster) {
        return Conditions.of(metadata, view.volume().id())
                .map(condition -> explain(view, condition, cluster, ""))
                .orElseGet(() ->
                        explain(
                                view,
                                MirrorEstimate.of(view, cluster),
                                cluster,
                                " This counts only mirrors, because the metadata leader runs an earlier version."));
    }

    private static Explanation explain(
            VolumeView view, VolumeCondition condition, ClusterTables cluster, String caveat) {
        String name = VolumeReference.of(view);
        NvmeDiagnosis nvme = new NvmeDiagnosis(view, cluster);
        List<Finding> findings =
                new ArrayList<>(new CauseFindings(view, condition, cluster).merged());
        findings.addAll(ProblemFindings.ofVolume(cluster.problems(), name));
        SpaceDiagnosis.of(cluster.problems(), name).ifPresent(findings::add);
        findings.addAll(BackupDiagnosis.of(cluster.problems(), name));
        nvme.finding().ifPresent(findings::add);
        RewriteDiagnosis.of(view.volume(), cluster.problems()).ifPresent(findings::add);
        String outlook = Outlook.of(condition, view.volume().policy());
        return Explanation.of(
                "volume " + name,
                findings,
                outlook.isEmpty() ? "" : (outlook + caveat + " " + nvme.outlook()).strip());
    }
}
