package io.ashlar.ops.volume;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How an NVMe host attaches a volume or snapshot that is published to it.
 *
 * @param name the volume's name, or {@code VOLUME@SNAPSHOT}
 * @param host the host's NQN
 * @param subsystem the subsystem's NQN
 * @param uuid the UUID of its namespace
 * @param device the disk's stable path on a Linux host
 * @param addresses the {@code host:port} of each server that discovery lists, best first
 */
public record NvmeReport(
        String name,
        String host,
        boolean readOnly,
        String subsystem,
        String uuid,
        String device,
        List<String> addresses)
        implements Report {

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w.:@%+=/-]+");

    /** Describes all publications of a volume and its snapshots to NVMe hosts. */
    public static List<NvmeReport> ask(MetadataClient metadata, VolumeView view) {
        if (!Conditions.isPublishedToHosts(view)) {
            return List.of();
        }
        ClusterId cluster = metadata.clusterId();
        VolumeRow volume = view.volume();
        List<String> addresses =
                NvmePaths.of(view, metadata.listServers().servers()).stream()
                        .map(port -> port.address().toString())
                        .toList();
        List<NvmeReport> reports = new ArrayList<>();
        if (volume.live()) {
            SubsystemNqn nqn = new SubsystemNqn(cluster, volume.id(), Optional.empty());
            UUID uuid =
                    new DiskIdentities(metadata)
                            .adopted(volume.id())
                            .map(DiskIdentity::uuid)
                            .orElseGet(nqn::namespaceUuid);
            reports.addAll(of(volume.name(), nqn, uuid, volume.publications(), addresses));
        }
        for (SnapshotRow row : view.namedSnapshots()) {
            SubsystemNqn nqn = new SubsystemNqn(cluster, volume.id(), Optional.of(row.id()));
            String name = new SnapshotName(volume.name(), row.name()).toString();
            reports.addAll(of(name, nqn, nqn.namespaceUuid(), row.publications(), addresses));
        }
        return List.copyOf(reports);
    }

    private static List<NvmeReport> of(
            String name,
            SubsystemNqn nqn,
            UUID uuid,
            Publications publications,
            List<String> addresses) {
        return publications.hosts().stream()
                .map(row ->
                        new NvmeReport(
                                name,
                                row.node(),
                                row.readOnly(),
                                row.nqn(nqn).toString(),
                                uuid.toString(),
                                "/dev/disk/by-id/nvme-uuid." + uuid,
                                addresses))
                .toList();
    }

    @Override
    public String text() {
        String connectAll =
                addresses.stream()
                        .limit(1)
                        .map(address -> "  nvme connect-all " + options(address))
                        .collect(Collectors.joining());
        String connect =
                addresses.stream()
                        .map(address -> "  nvme connect " + options(address) + " -n " + subsystem)
                        .collect(Collectors.joining("\n"));
        return """
        published %s to %s%s

        If that host runs the service ashlar-nvme, it connects by itself.
        Otherwise, connect everything that is published to it:
        %s
        or connect only this disk, once for each path:
        %s

        The disk appears as %s%s\
        """
                .formatted(
                        name,
                        host,
                        readOnly ? ", read-only" : "",
                        connectAll,
                        connect,
                        device,
                        earlierConnections());
    }

    private String earlierConnections() {
        return PublicationNqn.parse(subsystem)
                .filter(PublicationNqn::isNumbered)
                .map(nqn ->
                        """

                        This publication has its own subsystem NQN. If 'nvme list-subsys' on the host still shows
                        %s, with or without a suffix,
                        run 'nvme disconnect -n' for it first. Otherwise Linux ignores the new disk.\
                        """
                                .formatted(nqn.base()))
                .orElse("");
    }

    /** With its default timeout, Linux removes a path for good during a slow reboot. */
    private String options(String address) {
        HostPort server = HostPort.parse(address);
        return "-t tcp -a %s -s %d -q %s --ctrl-loss-tmo -1"
                .formatted(quoted(server.host()), server.port(), quoted(host));
    }

    /** Quotes a word for a shell, because users paste these commands. */
    private static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
