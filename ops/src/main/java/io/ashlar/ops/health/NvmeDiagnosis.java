package io.ashlar.ops.health;

import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.volume.Conditions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Diagnoses the paths through which NVMe hosts reach a volume and its snapshots. */
final class NvmeDiagnosis {

    private final boolean published;
    private final List<ServerRow> up;
    private final List<ServerRow> down;

    NvmeDiagnosis(VolumeView view, ClusterTables cluster) {
        published = Conditions.isPublishedToHosts(view);
        List<NvmePort> paths =
                published ? NvmePaths.of(view, cluster.servers().values()) : List.of();
        List<ServerRow> servers =
                cluster.servers().values().stream()
                        .filter(row -> row.nvme().filter(paths::contains).isPresent())
                        .toList();
        up = servers.stream().filter(row -> cluster.alive(row.id())).toList();
        down = servers.stream().filter(row -> !cluster.alive(row.id())).toList();
    }

    /** Empty if no host has a publication, or all paths are up. */
    Optional<Finding> finding() {
        if (!published || (down.isEmpty() && !up.isEmpty())) {
            return Optional.empty();
        }
        if (up.isEmpty()) {
            return Optional.of(
                    new Finding(
                            Urgency.STOPPED,
                            "NVMe hosts have no path",
                            down.isEmpty() ? "no server listens for NVMe" : reason(),
                            "Their I/O waits until their --ctrl-loss-tmo has passed.",
                            (down.isEmpty() ? "Start a server with --nvme." : restart())
                                    + " If an address is new, run 'nvme connect-all' on the hosts."));
        }
        return Optional.of(
                new Finding(
                        up.size() == 1 ? Urgency.AT_RISK : Urgency.DEGRADED,
                        "NVMe hosts have at most %d of %d paths"
                                .formatted(up.size(), up.size() + down.size()),
                        reason(),
                        "The hosts retry each path until their --ctrl-loss-tmo has passed.",
                        restart()
                                + " Run 'nvme connect-all' on hosts that lack a path to a live server."));
    }

    private String restart() {
        return "Restart " + Count.list(down.stream().map(ServerRow::id).toList()) + ".";
    }

    private String reason() {
        return addresses(down) + (down.size() == 1 ? " is down" : " are down");
    }

    /** A sentence that names the paths that are up; empty if there are none. */
    String outlook() {
        return up.isEmpty() ? "" : "NVMe hosts can reach it at " + addresses(up) + ".";
    }

    private static String addresses(List<ServerRow> servers) {
        return servers.stream()
                .map(row -> "%s (%s)".formatted(row.nvme().orElseThrow().address(), row.id()))
                .collect(Collectors.joining(", "));
    }
}
