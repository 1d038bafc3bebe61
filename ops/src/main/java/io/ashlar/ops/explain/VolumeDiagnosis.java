package io.ashlar.ops.explain;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Diagnoses a volume by examining each extent, and reports each cause once. */
public final class VolumeDiagnosis {

    private static final String LAST_RESORT = "'ashlar volume override' promotes a stale mirror.";

    private final VolumeView view;
    private final ClusterTables cluster;
    private final Map<Cause, Extents> causes = new LinkedHashMap<>();
    private int fewest = Integer.MAX_VALUE;
    private int fewestCopies = Integer.MAX_VALUE;

    private VolumeDiagnosis(VolumeView view, ClusterTables cluster) {
        this.view = view;
        this.cluster = cluster;
    }

    /** Explains a volume's problems and the effect of one more failure. */
    public static Explanation of(VolumeView view, ClusterTables cluster) {
        VolumeDiagnosis diagnosis = new VolumeDiagnosis(view, cluster);
        diagnosis.examine();
        NvmeDiagnosis nvme = new NvmeDiagnosis(view, cluster);
        List<Finding> findings = diagnosis.findings();
        nvme.finding().ifPresent(findings::add);
        RewriteDiagnosis.of(view.volume(), cluster.problems()).ifPresent(findings::add);
        String outlook = diagnosis.outlook();
        return Explanation.of(
                "volume " + VolumeReference.of(view),
                findings,
                outlook.isEmpty() ? "" : (outlook + " " + nvme.outlook()).strip());
    }

    /** The findings for a volume, by cause. */
    static Map<Cause, Finding> causes(VolumeView view, ClusterTables cluster) {
        VolumeDiagnosis diagnosis = new VolumeDiagnosis(view, cluster);
        diagnosis.examine();
        Map<Cause, Finding> findings = new LinkedHashMap<>();
        diagnosis.causes.forEach(
                (cause, extents) -> findings.put(cause, diagnosis.dated(cause, extents)));
        return findings;
    }

    /** The number of extents that a cause affects, and the highest urgency among them. */
    private static final class Extents {
        private int count;
        private Urgency worst = Urgency.HEALTHY;

        void add(Urgency urgency) {
            count++;
            worst = urgency.compareTo(worst) < 0 ? urgency : worst;
        }
    }

    private void examine() {
        view.volume()
                .policy()
                .key()
                .filter(cluster::locked)
                .ifPresent(key -> addCause(new Cause.Locked(key.master()), Urgency.STOPPED));
        view.extents().forEach(this::examine);
    }

    private void examine(ExtentRow extent) {
        int wanted = view.volume().policy().mirrors();
        int usable = usableServers(extent).size();
        fewest = Math.min(fewest, usable);
        Urgency urgency = urgency(usable, wanted);
        int copies =
                (int)
                        extent.current().stream()
                                .filter(this::reachable)
                                .map(mirror -> location(mirror).server())
                                .distinct()
                                .count();
        fewestCopies = Math.min(fewestCopies, copies);
        if (copies > 0 && copies < minCopies()) {
            addCause(new Cause.TooFewCopies(), Urgency.STOPPED);
        }
        for (MirrorId mirror : extent.mirrors()) {
            // If I/O is blocked, only an in-sync mirror can unblock it, because only those have all
            // acknowledged writes. The other mirrors are less urgent.
            boolean awaited = usable > 0 || extent.inSync().contains(mirror);
            cause(extent, mirror)
                    .ifPresent(cause ->
                            addCause(
                                    cause,
                                    awaited || cause instanceof Cause.Behind
                                            ? urgency
                                            : Urgency.DEGRADED));
        }
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow location = location(mirror);
            if (cluster.reachable(location) && cluster.slow(location.device())) {
                addCause(
                        new Cause.DeviceSlow(location.server(), location.device()),
                        Urgency.DEGRADED);
            }
            if (cluster.alive(location.server()) && cluster.full(location.device())) {
                addCause(
                        new Cause.DeviceFull(location.server(), location.device()),
                        Urgency.AT_RISK);
            }
        }
        if (extent.mirrors().size() - extent.retiring().size() < wanted) {
            addCause(new Cause.NoPlace(), urgency);
        }
    }

    private int minCopies() {
        return view.volume().policy().minCopies();
    }

    /**
     * Returns the servers with a reachable in-sync mirror. During a move, one server may have two.
     */
    private List<ServerId> usableServers(ExtentRow extent) {
        return extent.current().stream()
                .filter(this::reachable)
                .map(mirror -> location(mirror).server())
                .distinct()
                .toList();
    }

    private static Urgency urgency(int usable, int wanted) {
        if (usable == 0) {
            return Urgency.STOPPED;
        }
        if (usable >= wanted) {
            return Urgency.NOTICE;
        }
        return usable == 1 ? Urgency.AT_RISK : Urgency.DEGRADED;
    }

    private void addCause(Cause cause, Urgency urgency) {
        causes.computeIfAbsent(cause, _ -> new Extents()).add(urgency);
    }

    private Optional<Cause> cause(ExtentRow extent, MirrorId mirror) {
        LocationRow location = location(mirror);
        if (extent.rolledBack().contains(mirror)) {
            return Optional.of(new Cause.RolledBack(location.server()));
        }
        if (!cluster.alive(location.server())) {
            return Optional.of(new Cause.ServerGone(location.server()));
        }
        if (!cluster.online(location.device())) {
            return Optional.of(new Cause.DeviceFailed(location.server(), location.device()));
        }
        if (extent.retiring().contains(mirror)) {
            return Optional.of(new Cause.Leaving(location.server()));
        }
        return extent.inSync().contains(mirror)
                ? Optional.empty()
                : Optional.of(new Cause.Behind(location.server()));
    }

    private boolean reachable(MirrorId mirror) {
        return cluster.reachable(location(mirror));
    }

    private LocationRow location(MirrorId mirror) {
        return Objects.requireNonNull(view.locations().get(mirror), "a mirror without a location");
    }

    private List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        List<ServerId> awaited = new ArrayList<>();
        causes.forEach((cause, extents) -> {
            if (cause instanceof Cause.ServerGone(var server) && extents.worst == Urgency.STOPPED) {
                awaited.add(server);
            }
        });
        if (awaited.size() > 1) {
            findings.add(allGone(awaited));
        }
        causes.forEach((cause, extents) -> {
            if (awaited.size() < 2
                    || !(cause instanceof Cause.ServerGone(var server)
                            && awaited.contains(server))) {
                findings.add(dated(cause, extents));
            }
        });
        cluster.problems().stream()
                .filter(problem -> problem.kind().equals(Problem.SCHEDULE))
                .filter(problem -> problem.subject().equals(VolumeReference.of(view)))
                .map(VolumeDiagnosis::schedule)
                .forEach(findings::add);
        cluster.problems().stream()
                .filter(problem -> problem.kind().equals(Problem.UNREADABLE))
                .filter(problem -> problem.subject().equals(VolumeReference.of(view)))
                .forEach(problem ->
                        findings.add(
                                new Finding(
                                        Urgency.AT_RISK,
                                        "a block is unreadable",
                                        problem.message(),
                                        "Reads of that block fail.",
                                        "")));
        spaceWait().ifPresent(findings::add);
        findings.addAll(BackupDiagnosis.of(cluster.problems(), VolumeReference.of(view)));
        return findings;
    }

    private Optional<Finding> spaceWait() {
        return SpaceDiagnosis.of(cluster.problems(), VolumeReference.of(view));
    }

    private static Finding schedule(Problem problem) {
        return new Finding(
                Urgency.NOTICE,
                "scheduled snapshots are failing",
                problem.message(),
                "The next snapshot is attempted at its scheduled time.",
                "See 'ashlar snapshot schedules', or take a snapshot manually.");
    }

    /** One finding for several servers that are down, dated by the last failure. */
    private Finding allGone(List<ServerId> servers) {
        return new Finding(
                        Urgency.STOPPED,
                        "I/O is blocked: the last acknowledged writes are on "
                                + Count.list(servers),
                        "none of these servers sends heartbeats: their processes, machines or"
                                + " network are down or frozen",
                        waits(),
                        "Restart them. If they are permanently lost, " + LAST_RESORT)
                .since(
                        servers.stream()
                                .flatMap(server ->
                                        cluster
                                                .history()
                                                .since(
                                                        new Cause.ServerGone(server),
                                                        view.volume().name(),
                                                        cluster)
                                                .stream())
                                .max(Comparator.naturalOrder()));
    }

    /** Names the servers with an extent's last usable mirror, or says how many may fail. */
    private String outlook() {
        if (fewest == 0) {
            return "";
        }
        Set<ServerId> last = new TreeSet<>();
        for (ExtentRow extent : view.extents()) {
            List<ServerId> usable = usableServers(extent);
            if (usable.size() == 1) {
                last.add(usable.getFirst());
            }
        }
        if (!last.isEmpty()) {
            return "If "
                    + Count.list(last)
                    + " failed now, the volume would stop: no other server has all acknowledged"
                    + " writes.";
        }
        String tolerates =
                "The volume tolerates the failure of " + Count.of(fewest - 1, "more server") + ".";
        if (minCopies() == 1 || fewestCopies < minCopies()) {
            return tolerates;
        }
        return tolerates
                + " Writes would wait after the failure of "
                + Count.of(fewestCopies - minCopies() + 1, "server")
                + ".";
    }

    private Finding dated(Cause cause, Extents extents) {
        String volume = view.volume().name();
        return finding(cause, extents).since(cluster.history().since(cause, volume, cluster));
    }

    private Finding finding(Cause cause, Extents extents) {
        boolean stopped = extents.worst == Urgency.STOPPED;
        String where =
                view.extents().size() == 1
                        ? ""
                        : " (" + extents.count + " of " + view.extents().size() + " extents)";
        return switch (cause) {
            case Cause.ServerGone(ServerId server) when cluster.inMaintenance(server) ->
                    ServerDiagnosis.downForMaintenance(
                            server, extents.worst, missing(server, stopped) + where);
            case Cause.ServerGone(ServerId server) ->
                    ServerDiagnosis.withKnownCause(
                            new Finding(
                                    extents.worst,
                                    missing(server, stopped) + where,
                                    server
                                            + " sends no heartbeats: its process, machine or network is"
                                            + " down or frozen",
                                    stopped ? waits() : replaced(server),
                                    restartAdvice(server, stopped)),
                            server,
                            cluster);
            case Cause.DeviceFailed(ServerId server, var device) ->
                    new Finding(
                            extents.worst,
                            missing(server, stopped) + where,
                            "the device " + cluster.path(device) + " of " + server + " has failed",
                            stopped ? waits() : replaced(server),
                            deviceRemedy(server, cluster.isReplaced(device))
                                    + (stopped ? " " + lastResort() : ""));
            case Cause.DeviceFull(ServerId server, var device) ->
                    ServerDiagnosis.full(server, cluster.path(device));
            case Cause.DeviceSlow(ServerId server, var device) ->
                    ServerDiagnosis.slow(server, cluster.path(device));
            case Cause.Behind(ServerId server) ->
                    new Finding(
                            extents.worst,
                            "the mirror on " + server + " is not in sync" + where,
                            isReplacement(server)
                                    ? "it is a new mirror that replaces another one"
                                    : server + " was down or too slow, and missed writes",
                            stopped ? waits() : copying(server),
                            "");
            case Cause.RolledBack(ServerId server) ->
                    new Finding(
                            extents.worst,
                            "the mirror on " + server + " was rolled back" + where,
                            "the machine or device of "
                                    + server
                                    + " was restored from an older image, or replaced by a clone",
                            stopped ? waits() : copying(server),
                            stopped
                                    ? "Bring back an up-to-date mirror. If there is none, "
                                            + LAST_RESORT
                                    : "");
            case Cause.Leaving(ServerId server) ->
                    new Finding(
                            extents.worst,
                            "a mirror is moving off " + server + where,
                            cluster.draining(server)
                                    ? server + " is being drained"
                                    : "another location was chosen for it",
                            "The old mirror is kept until the new one is in sync.",
                            "");
            case Cause.Locked(MasterId master) ->
                    new Finding(
                            Urgency.STOPPED,
                            "clients are refused: no server has the volume's key",
                            "it is encrypted, and no server's key file contains master key '%s' (%s)"
                                    .formatted(master.name(), master.print()),
                            "No data is lost as long as a copy of that master key exists.",
                            "Add it to the servers' --master-key file, and reload the servers.");
            case Cause.TooFewCopies() ->
                    new Finding(
                            Urgency.STOPPED,
                            "writes wait: %d of the %d required copies %s in sync%s"
                                    .formatted(
                                            fewestCopies,
                                            minCopies(),
                                            fewestCopies == 1 ? "is" : "are",
                                            where),
                            "--min-copies forbids acknowledging a write on fewer copies",
                            "Reads continue. Writes resume when enough mirrors are in sync.",
                            "Bring back the missing mirrors, or accept the risk with 'ashlar volume set %s --min-copies %d'."
                                    .formatted(view.volume().name(), fewestCopies));
            case Cause.NoPlace() ->
                    new Finding(
                            extents.worst,
                            "a mirror cannot be placed" + where,
                            "no other live server has a device with enough free space",
                            "The mirror is created as soon as space is available.",
                            "Add a server or a device, or free some space.");
        };
    }

    private String restartAdvice(ServerId server, boolean stopped) {
        if (stopped) {
            return "Restart " + server + ". " + lastResort();
        }
        return fewest == 0
                ? "Restarting it does not unblock I/O: its mirror is stale."
                : "Restart " + server + ". Only the blocks that changed are resynced.";
    }

    private static String deviceRemedy(ServerId server, boolean replaced) {
        return replaced
                ? "The disk has already been replaced. To rebuild its mirrors sooner, lower 'ashlar"
                        + " settings --repair-after'."
                : "Check the log of "
                        + server
                        + ", repair or replace the disk, and restart the server.";
    }

    private static String missing(ServerId server, boolean stopped) {
        return stopped
                ? "I/O is blocked: the last acknowledged writes are on " + server
                : "the mirror on " + server + " is unreachable";
    }

    private static String waits() {
        return "The volume waits: a stale mirror is never promoted automatically.";
    }

    private static String lastResort() {
        return "If it is permanently lost, " + LAST_RESORT;
    }

    /** Whether a mirror on this server was created to replace a retiring one. */
    private boolean isReplacement(ServerId server) {
        return view.extents().stream()
                .filter(extent -> !extent.retiring().isEmpty())
                .flatMap(extent ->
                        extent.mirrors().stream().filter(m -> !extent.retiring().contains(m)))
                .anyMatch(mirror -> location(mirror).server().equals(server));
    }

    private boolean isRetiring(ServerId server) {
        return view.extents().stream()
                .flatMap(extent -> extent.retiring().stream())
                .anyMatch(mirror -> location(mirror).server().equals(server));
    }

    private String replaced(ServerId gone) {
        if (spaceWait().isPresent() && !cluster.inMaintenance(gone)) {
            return "The mirror is not rebuilt completely until there is enough free space.";
        }
        if (isRetiring(gone)) {
            return "A replacement mirror is being built on another server.";
        }
        if (cluster.inMaintenance(gone)) {
            return "The mirror is not rebuilt while " + gone + " is in maintenance mode.";
        }
        boolean elsewhere =
                cluster.servers().keySet().stream()
                        .filter(server -> !server.equals(gone) && cluster.alive(server))
                        .anyMatch(server -> !holdsAll(server));
        String after =
                Count.duration(
                        fewest == 1
                                ? cluster.settings().urgentRepairAfter()
                                : cluster.settings().repairAfter());
        return elsewhere
                ? "If this lasts " + after + ", the mirror is rebuilt on another server."
                : "The mirror cannot be rebuilt elsewhere: every other live server already has"
                        + " one.";
    }

    private boolean holdsAll(ServerId server) {
        return view.extents().stream()
                .allMatch(extent ->
                        extent.mirrors().stream()
                                .anyMatch(mirror -> location(mirror).server().equals(server)));
    }

    private String left() {
        return Progress.of(cluster.reports(), Set.of(view.volume().name())).sentence();
    }

    private String copying(ServerId target) {
        if (cluster.reports().stream()
                .flatMap(report -> report.load().demand().refused().stream())
                .flatMap(copy -> Optional.ofNullable(view.locations().get(copy.mirror())).stream())
                .anyMatch(at -> at.server().equals(target))) {
            return "The resync waits until there is enough free space.";
        }
        return view.volume()
                .lease()
                .holder()
                .map(Holder::server)
                .filter(cluster::alive)
                .map(holder ->
                        holder + " is copying the missing blocks to " + target + "." + left())
                .orElse("A server with an in-sync mirror will take over the volume and resync it.");
    }
}
