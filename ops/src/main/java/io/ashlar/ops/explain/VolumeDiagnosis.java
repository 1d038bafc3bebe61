package io.ashlar.ops.explain;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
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

/** Finds out what a volume lacks, extent by extent, and says each cause once. */
public final class VolumeDiagnosis {

    private static final String LAST_RESORT = "'ashlar volume override' lets an older copy go on.";

    private final VolumeView view;
    private final ClusterTables cluster;
    private final Map<Cause, Extents> causes = new LinkedHashMap<>();
    private int fewest = Integer.MAX_VALUE;

    private VolumeDiagnosis(VolumeView view, ClusterTables cluster) {
        this.view = view;
        this.cluster = cluster;
    }

    /** What is wrong with a volume, and what one more loss would mean. */
    public static Explanation of(VolumeView view, ClusterTables cluster) {
        VolumeDiagnosis diagnosis = new VolumeDiagnosis(view, cluster);
        diagnosis.look();
        return Explanation.of(
                "volume " + view.volume().name(), diagnosis.findings(), diagnosis.outlook());
    }

    /** What is wrong with a volume, by cause. */
    static Map<Cause, Finding> causes(VolumeView view, ClusterTables cluster) {
        VolumeDiagnosis diagnosis = new VolumeDiagnosis(view, cluster);
        diagnosis.look();
        Map<Cause, Finding> findings = new LinkedHashMap<>();
        diagnosis.causes.forEach(
                (cause, extents) -> findings.put(cause, diagnosis.dated(cause, extents)));
        return findings;
    }

    /** How many extents a cause touches, and the worst that it means for one of them. */
    private static final class Extents {
        private int count;
        private Urgency worst = Urgency.HEALTHY;

        void add(Urgency urgency) {
            count++;
            worst = urgency.compareTo(worst) < 0 ? urgency : worst;
        }
    }

    private void look() {
        view.volume()
                .policy()
                .key()
                .filter(cluster::locked)
                .ifPresent(key -> note(new Cause.Locked(key.master()), Urgency.STOPPED));
        view.extents().forEach(this::look);
    }

    private void look(ExtentRow extent) {
        int wanted = view.volume().policy().mirrors();
        int usable = (int) extent.current().stream().filter(this::reachable).count();
        fewest = Math.min(fewest, usable);
        Urgency urgency = urgency(usable, wanted);
        for (MirrorId mirror : extent.mirrors()) {
            // Clients wait for those that have all acknowledged writes, and for no others.
            boolean awaited = usable > 0 || extent.inSync().contains(mirror);
            cause(extent, mirror)
                    .ifPresent(cause ->
                            note(
                                    cause,
                                    awaited || cause instanceof Cause.Behind
                                            ? urgency
                                            : Urgency.DEGRADED));
        }
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow location = location(mirror);
            if (cluster.alive(location.server()) && cluster.full(location.device())) {
                note(new Cause.DeviceFull(location.server(), location.device()), Urgency.AT_RISK);
            }
        }
        if (extent.mirrors().size() - extent.retiring().size() < wanted) {
            note(new Cause.NoPlace(), urgency);
        }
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

    private void note(Cause cause, Urgency urgency) {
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
        if (!cluster.well(location.device())) {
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
        return Objects.requireNonNull(view.locations().get(mirror), "a mirror without a place");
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
                .filter(problem -> problem.subject().equals(view.volume().name()))
                .map(VolumeDiagnosis::schedule)
                .forEach(findings::add);
        findings.addAll(BackupDiagnosis.of(cluster.problems(), view.volume().name()));
        return findings;
    }

    private static Finding schedule(Problem problem) {
        return new Finding(
                Urgency.NOTICE,
                "snapshots are not taken when they are due",
                problem.message(),
                "The next one is tried when it is due.",
                "See 'ashlar snapshot schedules', or take one by hand.");
    }

    /** One thing to mend, since the last of them left. */
    private Finding allGone(List<ServerId> servers) {
        return new Finding(
                        Urgency.STOPPED,
                        "clients wait: the last acknowledged writes are on " + Count.list(servers),
                        "none of these servers sends a sign of life: their processes, machines or"
                                + " network are down or frozen",
                        waits(),
                        "Start them again. If they are lost for ever: " + LAST_RESORT)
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

    /** Which server is the last to hold something, or how many may fail. */
    private String outlook() {
        if (fewest == 0) {
            return "";
        }
        Set<ServerId> last = new TreeSet<>();
        for (ExtentRow extent : view.extents()) {
            List<MirrorId> usable = extent.current().stream().filter(this::reachable).toList();
            if (usable.size() == 1) {
                last.add(location(usable.getFirst()).server());
            }
        }
        if (!last.isEmpty()) {
            return "If "
                    + Count.list(last)
                    + " left now, the volume would stop until its return: nobody else has all"
                    + " acknowledged writes.";
        }
        return (fewest == 2 ? "One more server" : fewest - 1 + " more servers")
                + " may leave now, and the volume goes on.";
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
            case Cause.ServerGone(ServerId server) ->
                    new Finding(
                            extents.worst,
                            missing(server, stopped) + where,
                            server
                                    + " sends no sign of life: its process, machine or network is"
                                    + " down or frozen",
                            stopped ? waits() : replaced(server),
                            startAgain(server, stopped));
            case Cause.DeviceFailed(ServerId server, var device) ->
                    new Finding(
                            extents.worst,
                            missing(server, stopped) + where,
                            "the device " + cluster.path(device) + " of " + server + " has failed",
                            stopped ? waits() : replaced(server),
                            mend(server, cluster.isReplaced(device))
                                    + (stopped ? " " + lastResort() : ""));
            case Cause.DeviceFull(ServerId server, var device) ->
                    ServerDiagnosis.full(server, cluster.path(device));
            case Cause.Behind(ServerId server) ->
                    new Finding(
                            extents.worst,
                            "the mirror on " + server + " is not in sync" + where,
                            isReplacement(server)
                                    ? "it is new there, and takes the place of another"
                                    : server + " was away, or too slow, while others went on",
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
                                    ? "Bring back a current mirror. If there is none: "
                                            + LAST_RESORT
                                    : "");
            case Cause.Leaving(ServerId server) ->
                    new Finding(
                            extents.worst,
                            "a mirror moves away from " + server + where,
                            cluster.draining(server)
                                    ? server + " is being drained"
                                    : "another place was chosen for it",
                            "The old copy stays until the new one is in sync.",
                            "");
            case Cause.Locked(MasterId master) ->
                    new Finding(
                            Urgency.STOPPED,
                            "clients are refused: no server has the volume's key",
                            "it is encrypted, and master key '%s' (%s) is in no server's file"
                                    .formatted(master.name(), master.print()),
                            "Nothing is lost while that master key exists somewhere.",
                            "Put it into the file that servers name with --master-key, and reload"
                                    + " them.");
            case Cause.NoPlace() ->
                    new Finding(
                            extents.worst,
                            "a mirror has no place" + where,
                            "no other living server has a device with room for it",
                            "It is made as soon as there is a place.",
                            "Add a server or a device, or create room.");
        };
    }

    private String startAgain(ServerId server, boolean stopped) {
        if (stopped) {
            return "Start " + server + " again. " + lastResort();
        }
        return fewest == 0
                ? "Clients wait for others: it lacks writes."
                : "Start " + server + " again: it copies only what changed.";
    }

    private static String mend(ServerId server, boolean replaced) {
        return replaced
                ? "Another disk is in its place already. 'ashlar settings --repair-after' has"
                        + " mirrors made anew sooner."
                : "Look into the log of "
                        + server
                        + ", mend or replace the disk, and start the server again.";
    }

    private static String missing(ServerId server, boolean stopped) {
        return stopped
                ? "clients wait: the last acknowledged writes are on " + server
                : "the mirror on " + server + " is out of reach";
    }

    private static String waits() {
        return "The volume waits: an older copy never serves by itself.";
    }

    private static String lastResort() {
        return "If it is lost for ever: " + LAST_RESORT;
    }

    /** Whether a mirror there was made because another is to go. */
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
        if (isRetiring(gone)) {
            return "A new mirror on another server takes its place; it is being copied.";
        }
        boolean elsewhere =
                cluster.servers().keySet().stream()
                        .filter(server -> !server.equals(gone) && cluster.alive(server))
                        .anyMatch(server -> !holdsAll(server));
        String after = Count.duration(cluster.settings().repairAfter());
        return elsewhere
                ? "If this lasts for " + after + ", the mirror is made anew on another server."
                : "No other server could take the mirror: each has one already.";
    }

    private boolean holdsAll(ServerId server) {
        return view.extents().stream()
                .allMatch(extent ->
                        extent.mirrors().stream()
                                .anyMatch(mirror -> location(mirror).server().equals(server)));
    }

    private String left() {
        return Progress.of(cluster.reports(), Set.of(view.volume().name())).words();
    }

    private String copying(ServerId target) {
        return view.volume()
                .lease()
                .holder()
                .map(Holder::server)
                .filter(cluster::alive)
                .map(holder -> holder + " copies to " + target + " what it lacks." + left())
                .orElse("A server with a mirror in sync takes the volume over and copies.");
    }
}
