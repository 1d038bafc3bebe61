package io.ashlar.ops.health;

import io.ashlar.common.config.ShellWord;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Count;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Diagnoses a server and its devices, and predicts the effect of its failure on volumes. */
public record ServerDiagnosis(ServerId server, ClusterTables cluster) {

    /**
     * Explains a server, including the volumes that need it for a parent or a key.
     *
     * @param volumes all volumes
     */
    public static Explanation ask(
            MetadataClient metadata,
            ServerId server,
            ClusterTables cluster,
            List<VolumeId> volumes) {
        return Explanation.of(
                "server " + server,
                own(server, cluster, Set.of()),
                new ServerDiagnosis(server, cluster)
                        .outlook(ExaminedVolume.ask(metadata, volumes)));
    }

    /** The findings for a server, except for causes that were already reported through volumes. */
    static List<Finding> own(ServerId server, ClusterTables cluster, Set<Cause> reported) {
        ServerDiagnosis diagnosis = new ServerDiagnosis(server, cluster);
        List<Finding> findings = new ArrayList<>();
        if (!reported.contains(new Cause.ServerGone(server))) {
            diagnosis.session().ifPresent(findings::add);
        }
        for (DeviceRow device : cluster.devicesOf(server)) {
            Cause failure = new Cause.DeviceFailed(server, device.id());
            if (!cluster.online(device.id()) && !reported.contains(failure)) {
                findings.add(diagnosis.failed(device).since(cluster.since(failure, "")));
            }
            if (cluster.alive(server) && cluster.full(device.id())) {
                findings.add(full(server, device.id(), cluster));
            }
            if (cluster.alive(server) && cluster.slow(device.id())) {
                Cause slow = new Cause.DeviceSlow(server, device.id());
                findings.add(slow(server, device.id(), cluster).since(cluster.since(slow, "")));
            }
        }
        findings.addAll(ProblemFindings.ofServer(cluster.problems(), server));
        return findings;
    }

    /** The finding for a full device, which applies to all volumes with a mirror on it. */
    static Finding full(ServerId server, DeviceId device, ClusterTables cluster) {
        String path = cluster.path(device);
        String what = "the device " + path + " of " + server + " is full: writes are refused";
        if (cluster.hasFullFileSystem(device)) {
            return new Finding(
                    Urgency.of(ProblemKind.DEVICE_FULL),
                    "the device " + path + " of " + server + " is full",
                    "other files have filled its file system before the device reached its size",
                    "Volumes with two other copies continue without it. The others refuse writes until the file system has space. No snapshot is deleted for this.",
                    "On %s, remove other files from the file system of %s, or enlarge it."
                            .formatted(server, ShellWord.of(path)));
        }
        return new Finding(
                Urgency.of(ProblemKind.DEVICE_FULL),
                what,
                cluster.largestUsers(device)
                        .orElse("the volumes with a mirror on it have used all its space"),
                "Reads, trims and deletions still work. Writes resume when space is free.",
                "Delete snapshots, or trim or delete volumes. Or add a device or a server: the balancer then moves mirrors there, as 'ashlar balance' shows.");
    }

    /** The finding for a slow device, which applies to all volumes with a mirror on it. */
    static Finding slow(ServerId server, DeviceId device, ClusterTables cluster) {
        boolean empty = cluster.mirrors(device) == 0;
        return new Finding(
                empty ? Urgency.NOTICE : Urgency.of(ProblemKind.SLOW_DEVICE),
                "the device " + cluster.path(device) + " of " + server + " is slow",
                "its latency is far above the median of its class; 'ashlar events' has the figures",
                empty
                        ? "It holds no mirrors."
                        : "Reads use other mirrors where possible. Writes wait for it only if too few other copies are in sync, or during a move or a flatten.",
                DeviceAdvice.slow(server, device, cluster));
    }

    private Optional<Finding> session() {
        long mirrors =
                cluster.devicesOf(server).stream()
                        .map(DeviceRow::id)
                        .mapToLong(cluster::mirrors)
                        .sum();
        if (!cluster.alive(server)) {
            Finding down =
                    cluster.inMaintenance(server)
                            ? downForMaintenance(
                                    server, Urgency.NOTICE, "it is down for maintenance")
                            : withKnownCause(gone(mirrors), server, cluster);
            return Optional.of(down.since(cluster.since(new Cause.ServerGone(server), "")));
        }
        return cluster.draining(server)
                ? Optional.of(drained(mirrors).since(cluster.since(new Cause.Leaving(server), "")))
                : Optional.empty();
    }

    private Finding gone(long mirrors) {
        String why = "it sends no heartbeats: its process, machine or network is down or frozen";
        return mirrors == 0
                ? new Finding(
                        Urgency.NOTICE,
                        "it is down and holds no mirrors",
                        why,
                        "No volume is affected.",
                        Advice.of(
                                "Restart %s. If it will not return, run %s.",
                                server, Action.REMOVE_SERVER.on(server)))
                : new Finding(
                        Urgency.DEGRADED,
                        Count.of(mirrors, "mirror") + " on it cannot be reached",
                        why,
                        "After "
                                + after()
                                + " of downtime, each mirror is rebuilt if another server has space and no copy of it yet.",
                        "Restart "
                                + server
                                + ". Only the blocks that changed are resynced. If it is permanently lost, replace its machine or add a server.");
    }

    /**
     * Names an expired certificate or an impairment as the cause in the finding for a server that
     * is down.
     */
    static Finding withKnownCause(Finding down, ServerId server, ClusterTables cluster) {
        Advice replace = Advice.of("Replace the certificate first. %s", down.advice());
        return cluster.problem(ProblemKind.CERTIFICATE_EXPIRED, server.name())
                .map(problem -> down.because(problem.message(), replace))
                .or(() -> cluster.impairment(server).map(cause -> down.because(cause, Advice.NONE)))
                .orElse(down);
    }

    /** The finding for a server that is down in maintenance mode, or for a mirror on it. */
    static Finding downForMaintenance(ServerId server, Urgency urgency, String what) {
        return new Finding(
                urgency,
                what,
                server + " is in maintenance mode",
                "Its mirrors are not rebuilt elsewhere. They catch up when it returns.",
                Advice.of("Start %s, and run %s.", server, Action.EXIT_MAINTENANCE.on(server)));
    }

    private Finding drained(long mirrors) {
        return new Finding(
                Urgency.NOTICE,
                "it is being drained; " + Count.of(mirrors, "mirror") + " left",
                "an operator requested the drain",
                mirrors == 0
                        ? "It is empty and may be stopped."
                        : "Its mirrors and leases are moving to other servers.",
                mirrors == 0
                        ? Advice.of(
                                "Stop %s, and run %s. To keep it, run %s.",
                                server,
                                Action.REMOVE_SERVER.on(server),
                                Action.UNDRAIN_SERVER.on(server))
                        : Advice.NONE);
    }

    private String after() {
        return Count.duration(cluster.settings().repairAfter());
    }

    private Finding failed(DeviceRow device) {
        long mirrors = cluster.mirrors(device.id());
        return new Finding(
                mirrors == 0 ? Urgency.NOTICE : Urgency.DEGRADED,
                "the device " + device.path() + " has failed",
                "it reported an error, or was missing when the server started",
                mirrors == 0
                        ? "It no longer holds any mirrors."
                        : (cluster.inMaintenance(server) ? "After the maintenance and " : "After ")
                                + after()
                                + ", its "
                                + Count.of(mirrors, "mirror")
                                + " will be rebuilt on other devices that have space.",
                mirrors == 0
                        ? Advice.of(
                                "Run %s to remove it from the cluster.",
                                DeviceAdvice.remedy(
                                        Action.REMOVE_DEVICE, server, device.id(), cluster))
                        : DeviceAdvice.failed(server, device.id(), cluster));
    }

    private String outlook(List<ExaminedVolume> volumes) {
        if (!cluster.alive(server)) {
            return "";
        }

        List<String> stopping = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        long affected = 0;
        for (ExaminedVolume examined : volumes) {
            VolumeView volume = examined.view();
            boolean here =
                    volume.locations().values().stream().anyMatch(at -> at.server().equals(server));
            affected += here ? 1 : 0;
            VolumeCondition condition = examined.condition();
            boolean stopped = condition.usable() == 0 || condition.outage().isPresent();
            if (stopped ? here : isNeeded(volume, condition)) {
                stopping.add(VolumeReference.of(volume));
            } else if (!stopped && condition.tolerance().isEmpty()) {
                unknown.add(VolumeReference.of(volume));
            }
        }
        if (stopping.isEmpty() && !unknown.isEmpty()) {
            return "It is not known whether "
                    + Count.names(unknown, "volume")
                    + " would survive its failure.";
        }
        if (affected == 0 && stopping.isEmpty()) {
            return "It holds no mirrors and can be stopped safely.";
        }
        String losing = Count.of(affected, "volume") + " would lose a mirror";
        if (stopping.isEmpty()) {
            return "If it failed now, " + losing + " but stay available.";
        }
        return "If it failed now, %s%s would stop until it returns."
                .formatted(affected == 0 ? "" : losing + ", and ", Count.names(stopping, "volume"));
    }

    /** Whether the volume's reads or writes depend on this server. */
    private boolean isNeeded(VolumeView volume, VolumeCondition condition) {
        return condition
                        .tolerance()
                        .filter(tolerance -> tolerance.critical().contains(server))
                        .isPresent()
                || volume.extents().stream()
                        .anyMatch(extent ->
                                otherCopies(volume, extent) < volume.volume().policy().minCopies());
    }

    private long otherCopies(VolumeView volume, ExtentRow extent) {
        return extent.current().stream()
                .map(volume::location)
                .filter(at -> cluster.reachable(at) && !at.server().equals(server))
                .map(LocationRow::server)
                .distinct()
                .count();
    }
}
