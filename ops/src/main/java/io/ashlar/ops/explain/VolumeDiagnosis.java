package io.ashlar.ops.explain;

import io.ashlar.common.api.Internal;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Diagnoses a volume by examining each extent, and reports each cause once. */
public final class VolumeDiagnosis {

    private final VolumeView view;
    private final ClusterTables cluster;
    private final VolumeCondition condition;
    private final Map<Cause, Extents> causes = new LinkedHashMap<>();

    /** The mirrors that the tables show as usable, but that are not. */
    private final Map<MirrorId, VolumeFault.Kind> unusable = new HashMap<>();

    private VolumeDiagnosis(
            VolumeView view, Optional<VolumeCondition> known, ClusterTables cluster) {
        this.view = view;
        this.cluster = cluster;
        this.condition = known.orElseGet(() -> MirrorEstimate.of(view, cluster));
        for (VolumeFault.Kind kind :
                List.of(
                        VolumeFault.Kind.SUSPECT,
                        VolumeFault.Kind.CUT_OFF,
                        VolumeFault.Kind.HUNG)) {
            condition
                    .fault(kind)
                    .ifPresent(
                            fault -> fault.mirrors().forEach(mirror -> unusable.put(mirror, kind)));
        }
        condition.faults().forEach(this::examine);
        view.extents().forEach(this::examine);
    }

    /** Explains a volume's problems and the effect of one more failure, from its in-sync sets. */
    public static Explanation of(VolumeView view, ClusterTables cluster) {
        return new VolumeDiagnosis(view, Optional.empty(), cluster).explanation("");
    }

    /** Explains a volume's problems and the failures that it would survive. */
    @Internal
    public static Explanation ask(MetadataClient metadata, VolumeView view, ClusterTables cluster) {
        Optional<VolumeCondition> condition = Conditions.of(metadata, view.volume().id());
        return new VolumeDiagnosis(view, condition, cluster)
                .explanation(
                        condition.isPresent()
                                ? ""
                                : " This counts only mirrors, because the metadata leader runs an earlier version.");
    }

    private Explanation explanation(String caveat) {
        NvmeDiagnosis nvme = new NvmeDiagnosis(view, cluster);
        List<Finding> findings = findings();
        nvme.finding().ifPresent(findings::add);
        RewriteDiagnosis.of(view.volume(), cluster.problems()).ifPresent(findings::add);
        String outlook = Outlook.of(condition, view.volume().policy());
        return Explanation.of(
                "volume " + VolumeReference.of(view),
                findings,
                outlook.isEmpty() ? "" : (outlook + caveat + " " + nvme.outlook()).strip());
    }

    /** The findings for a volume, by cause. */
    static Map<Cause, Finding> causes(
            VolumeView view, Optional<VolumeCondition> condition, ClusterTables cluster) {
        VolumeDiagnosis diagnosis = new VolumeDiagnosis(view, condition, cluster);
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

    private void examine(VolumeFault fault) {
        Cause own = new Cause.OfVolume(fault.kind(), fault.servers(), fault.subject());
        switch (fault.kind()) {
            case POWER_LOSS, NO_PARENT, WAITS_FOR_DEVICE -> addCause(own, Urgency.STOPPED);
            case PARENT_STALE, PARENT_OVERRIDDEN, UNREPORTED -> addCause(own, Urgency.UNKNOWN);
            case NO_KEY ->
                    view.volume()
                            .policy()
                            .key()
                            .ifPresent(key ->
                                    addCause(new Cause.Locked(key.master()), Urgency.STOPPED));
            case NO_MIRROR, TOO_FEW_COPIES, DEVICE_FULL, SUSPECT, CUT_OFF, HUNG -> {} // by extent
            case REWRITE, UNREADABLE_BLOCK, WRITES_UNREPORTED -> {} // by problem, or in the outlook
        }
    }

    private void examine(ExtentRow extent) {
        int wanted = view.volume().policy().mirrors();
        int usable = usableServers(extent);
        if (usable == 0
                && extent.current().stream()
                        .anyMatch(mirror -> unusable.get(mirror) == VolumeFault.Kind.SUSPECT)) {
            usable = 1; // the takeover continues with one, or a finding says what it waits for
        }
        Urgency urgency = urgency(usable, wanted);
        if (usable > 0
                && usable < minCopies()
                && condition.fault(VolumeFault.Kind.TOO_FEW_COPIES).isPresent()) {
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

    /** Counts the servers with a usable in-sync mirror. During a move, one server may have two. */
    private int usableServers(ExtentRow extent) {
        return (int)
                extent.current().stream()
                        .filter(this::usable)
                        .map(mirror -> location(mirror).server())
                        .distinct()
                        .count();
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
        VolumeFault.Kind fault = unusable.get(mirror);
        if (fault != null) {
            return Optional.of(
                    fault == VolumeFault.Kind.SUSPECT
                            ? new Cause.Suspect(location.server())
                            : fault == VolumeFault.Kind.HUNG
                                    ? new Cause.DeviceHung(location.server())
                                    : new Cause.CutOff(location.server()));
        }
        if (extent.retiring().contains(mirror)) {
            return Optional.of(new Cause.Leaving(location.server()));
        }
        return extent.inSync().contains(mirror)
                ? Optional.empty()
                : Optional.of(new Cause.Behind(location.server()));
    }

    private boolean usable(MirrorId mirror) {
        return cluster.reachable(location(mirror)) && !unusable.containsKey(mirror);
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
        cluster.problems().stream()
                .filter(problem -> problem.kind().equals(Problem.COPY_STALLED))
                .filter(problem -> problem.subject().equals(VolumeReference.of(view)))
                .forEach(problem -> findings.add(ProblemFindings.finding(problem)));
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
                        "Restart them. If they are permanently lost, " + giveUp())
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
                    ServerDiagnosis.full(server, device, cluster);
            case Cause.Suspect(ServerId server) ->
                    new Finding(
                            extents.worst,
                            "the mirror on " + server + " may lack unflushed writes" + where,
                            server + " lost power, or its machine crashed",
                            condition.outage().isPresent()
                                    ? "It is resynced when the volume is available again."
                                    : "A server takes over the volume and resyncs it.",
                            "");
            case Cause.CutOff(ServerId server) ->
                    unusable(VolumeFault.Kind.CUT_OFF, server, extents, where);
            case Cause.DeviceHung(ServerId server) ->
                    unusable(VolumeFault.Kind.HUNG, server, extents, where);
            case Cause.OfVolume(var kind, var servers, String subject) ->
                    ofVolume(VolumeFault.of(kind, servers, subject), extents.worst);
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
                                            + giveUp()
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
                                            condition.usable(),
                                            minCopies(),
                                            condition.usable() == 1 ? "is" : "are",
                                            where),
                            "--min-copies forbids acknowledging a write on fewer copies",
                            "Reads continue. Writes resume when enough mirrors are in sync.",
                            "Bring back the missing mirrors, or accept the risk with 'ashlar volume set %s --min-copies %d'."
                                    .formatted(view.volume().name(), condition.usable()));
            case Cause.NoPlace() ->
                    new Finding(
                            extents.worst,
                            "a mirror cannot be placed" + where,
                            "no other live server has a device with enough free space",
                            "The mirror is created as soon as space is available.",
                            "Add a server or a device, or free some space.");
        };
    }

    private Finding unusable(
            VolumeFault.Kind kind, ServerId server, Extents extents, String where) {
        VolumeFault fault = VolumeFault.of(kind, List.of(server), "");
        boolean stopped = extents.worst == Urgency.STOPPED;
        return new Finding(
                extents.worst,
                missing(server, stopped) + where,
                fault.cause(),
                stopped ? waits() : "The volume continues without this mirror.",
                Count.sentence(fault.remedy(VolumeReference.of(view))));
    }

    private Finding ofVolume(VolumeFault fault, Urgency urgency) {
        return new Finding(
                urgency,
                urgency == Urgency.STOPPED ? "I/O is blocked" : "I/O may be blocked",
                fault.cause(),
                fault.kind() == VolumeFault.Kind.POWER_LOSS
                        ? "The volume waits: writes are never given up automatically."
                        : "",
                Count.sentence(fault.remedy(VolumeReference.of(view))));
    }

    private String restartAdvice(ServerId server, boolean stopped) {
        if (stopped) {
            return "Restart " + server + ". " + lastResort();
        }
        return condition.usable() == 0 && condition.fault(VolumeFault.Kind.POWER_LOSS).isEmpty()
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

    private String lastResort() {
        return "If it is permanently lost, " + giveUp();
    }

    /** Names an override for the first extent that has no usable mirror, if it has a stale one. */
    private String giveUp() {
        return view.extents().stream()
                .filter(extent ->
                        extent.current().stream()
                                .noneMatch(mirror -> cluster.reachable(location(mirror))))
                .flatMap(extent -> extent.mirrors().stream())
                .filter(this::usable)
                .findFirst()
                .map(mirror ->
                        "'ashlar volume override %s --mirror %s --reason lost' shows what promoting a stale mirror would lose."
                                .formatted(VolumeReference.of(view), mirror))
                .orElse("start a server with a stale mirror for an override, or restore a backup.");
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
                        condition.usable() == 1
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
