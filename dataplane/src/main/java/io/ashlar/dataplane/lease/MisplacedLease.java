package io.ashlar.dataplane.lease;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import java.util.Set;

/**
 * A lease of this server whose clients are all attached through another server.
 *
 * @param target the server of the clients
 * @param mirrorServers the servers that the volume's coordinator must reach
 */
public record MisplacedLease(
        VolumeRow volume, long epoch, ServerId target, Set<ServerId> mirrorServers) {

    /**
     * Whether the target can coordinate the volume as well as this server does.
     *
     * @param cluster the servers, with their reports
     */
    public boolean canMove(Answer.Servers cluster) {
        ServerReport report = cluster.reports().getOrDefault(target, ServerReport.NONE);
        return cluster.servers().stream()
                        .anyMatch(row -> row.id().equals(target) && row.inService())
                && Impairments.problemOf(target, cluster.problems()).isEmpty()
                && cluster.reports().containsKey(target)
                && volume.policy().key().map(report::opens).orElse(true)
                && report.unreached().stream()
                        .noneMatch(other -> mirrorServers.contains(other.server()));
    }
}
