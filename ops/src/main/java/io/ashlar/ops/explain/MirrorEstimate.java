package io.ashlar.ops.explain;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Estimates a volume's condition from its in-sync sets, for a metadata leader of an earlier
 * version. The estimate knows neither parents, nor mirrors that lost power.
 */
final class MirrorEstimate {

    private MirrorEstimate() {}

    static VolumeCondition of(VolumeView view, ClusterTables cluster) {
        int inSync = Integer.MAX_VALUE;
        int usable = Integer.MAX_VALUE;
        Set<ServerId> last = new TreeSet<>();
        for (ExtentRow extent : view.extents()) {
            List<ServerId> servers =
                    extent.current().stream()
                            .map(mirror -> Objects.requireNonNull(view.locations().get(mirror)))
                            .filter(cluster::reachable)
                            .map(LocationRow::server)
                            .distinct()
                            .toList();
            inSync = Math.min(inSync, extent.current().size());
            usable = Math.min(usable, servers.size());
            if (servers.size() == 1) {
                last.addAll(servers);
            }
        }
        VolumePolicy policy = view.volume().policy();
        List<VolumeFault> faults = new ArrayList<>();
        policy.key()
                .filter(cluster::locked)
                .ifPresent(key ->
                        faults.add(
                                VolumeFault.of(
                                        VolumeFault.Kind.NO_KEY, List.of(), key.master().name())));
        Optional<FailureTolerance> tolerance =
                usable == 0 || !faults.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new FailureTolerance(
                                        usable - 1,
                                        Math.max(0, usable - policy.minCopies()),
                                        FailureTolerance.Limit.MIRRORS,
                                        List.copyOf(last),
                                        0));
        if (usable > 0 && usable < policy.minCopies()) {
            faults.add(VolumeFault.of(VolumeFault.Kind.TOO_FEW_COPIES, List.of(), ""));
        }
        return new VolumeCondition(view.volume().id(), inSync, usable, usable, faults, tolerance);
    }
}
