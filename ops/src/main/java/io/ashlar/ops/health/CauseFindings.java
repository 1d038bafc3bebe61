package io.ashlar.ops.health;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.health.VolumeCauses.Extents;
import io.ashlar.ops.report.Count;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes the finding for each cause that affects a volume. */
final class CauseFindings {

    private final VolumeView view;
    private final ClusterTables cluster;
    private final VolumeCondition condition;
    private final VolumeCauses causes;

    CauseFindings(VolumeView view, VolumeCondition condition, ClusterTables cluster) {
        this.view = view;
        this.cluster = cluster;
        this.condition = condition;
        this.causes = new VolumeCauses(view, condition, cluster);
    }

    Map<Cause, Finding> byCause() {
        Map<Cause, Finding> findings = new LinkedHashMap<>();
        causes.all().forEach((cause, extents) -> findings.put(cause, dated(cause, extents)));
        return findings;
    }

    /** Returns the findings, with one for all the servers that the volume waits for. */
    List<Finding> merged() {
        List<ServerId> awaited = new ArrayList<>();
        causes.all()
                .forEach((cause, extents) -> {
                    if (cause instanceof Cause.ServerGone(var server) && hasLastWrites(extents)) {
                        awaited.add(server);
                    }
                });
        Map<Cause, Finding> findings = byCause();
        if (awaited.size() < 2) {
            return List.copyOf(findings.values());
        }
        awaited.forEach(server -> findings.remove(new Cause.ServerGone(server)));
        return Stream.concat(Stream.of(allGone(awaited)), findings.values().stream()).toList();
    }

    /** One finding for several servers that are down, dated by the last failure. */
    private Finding allGone(List<ServerId> servers) {
        Optional<Long> since =
                servers.stream()
                        .flatMap(server -> cluster.since(new Cause.ServerGone(server), "").stream())
                        .max(Comparator.naturalOrder());
        return new Finding(
                        Urgency.STOPPED,
                        "I/O is blocked: the last acknowledged writes are on "
                                + Count.list(servers),
                        "none of these servers sends heartbeats: their processes, machines or"
                                + " network are down or frozen",
                        waits(),
                        "Restart them. If they are permanently lost, " + giveUp())
                .since(since);
    }

    /** Whether I/O is blocked, and not only because it waits for all mirrors after a power loss. */
    private boolean hasLastWrites(Extents extents) {
        return extents.worst() == Urgency.STOPPED && !waitsAfterPowerLoss();
    }

    private boolean waitsAfterPowerLoss() {
        return condition
                .outage()
                .filter(fault -> fault.kind() == VolumeFault.Kind.POWER_LOSS)
                .isPresent();
    }

    private Finding dated(Cause cause, Extents extents) {
        return finding(cause, extents).since(cluster.since(cause, view.volume().name()));
    }

    private Finding finding(Cause cause, Extents extents) {
        boolean stopped = hasLastWrites(extents);
        String where =
                view.extents().size() == 1
                        ? ""
                        : " (" + extents.count() + " of " + view.extents().size() + " extents)";
        return switch (cause) {
            case Cause.ServerGone(ServerId server) when cluster.inMaintenance(server) ->
                    ServerDiagnosis.downForMaintenance(
                            server, extents.worst(), missing(server, stopped) + where);
            case Cause.ServerGone(ServerId server) ->
                    ServerDiagnosis.withKnownCause(
                            new Finding(
                                    extents.worst(),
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
                            extents.worst(),
                            missing(server, stopped) + where,
                            "the device " + cluster.path(device) + " of " + server + " has failed",
                            stopped ? waits() : replaced(server),
                            stopped
                                    ? Advice.of(
                                            "Check the log of %s, repair the disk, and restart %s. %s",
                                            server, server, lastResort())
                                    : DeviceAdvice.failed(server, device, cluster));
            case Cause.DeviceFull(ServerId server, var device) ->
                    ServerDiagnosis.full(server, device, cluster);
            case Cause.Suspect(ServerId server) ->
                    new Finding(
                            extents.worst(),
                            "the mirror on " + server + " may lack unflushed writes" + where,
                            server + " lost power, or its machine crashed",
                            condition.outage().isPresent()
                                    ? "It is resynced when the volume is available again."
                                    : "A server takes over the volume and resyncs it.",
                            "");
            case Cause.Damaged(ServerId server) ->
                    new Finding(
                            extents.worst(),
                            "the mirror on " + server + " has bad blocks" + where,
                            "a read or a scrub has found them",
                            "They are repaired from the other mirrors.",
                            "Keep the other servers running until then, and check the disk of %s."
                                    .formatted(server));
            case Cause.CutOff(ServerId server) ->
                    unusable(VolumeFault.Kind.CUT_OFF, server, extents, where);
            case Cause.DeviceHung(ServerId server) ->
                    unusable(VolumeFault.Kind.HUNG, server, extents, where);
            case Cause.OfVolume(var kind, var servers, String subject) ->
                    ofVolume(VolumeFault.of(kind, servers, subject), extents.worst());
            case Cause.DeviceSlow(ServerId server, var device) ->
                    ServerDiagnosis.slow(server, device, cluster);
            case Cause.KeptOut(ServerId server, var device) ->
                    new Finding(
                            extents.worst(),
                            "the mirror on " + server + " is not in sync" + where,
                            cluster.impairment(server)
                                    .orElse(
                                            "its device "
                                                    + cluster.path(device)
                                                    + (cluster.slow(device)
                                                            ? " is slow"
                                                            : " is full")),
                            "It is updated in the background, and rejoins when the %s recovers, the writes end, or another copy is lost."
                                            .formatted(
                                                    cluster.impairment(server).isPresent()
                                                            ? "server"
                                                            : "device")
                                    + left(),
                            "");
            case Cause.Behind(ServerId server) ->
                    new Finding(
                            extents.worst(),
                            "the mirror on " + server + " is not in sync" + where,
                            isReplacement(server)
                                    ? "it is a new mirror that replaces another one"
                                    : cluster.impairment(server)
                                            .orElse(
                                                    server
                                                            + " was down or too slow, and missed writes"),
                            stopped ? waits() : copying(server),
                            "");
            case Cause.RolledBack(ServerId server) ->
                    new Finding(
                            extents.worst(),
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
                            extents.worst(),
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
                                            view.volume().policy().minCopies(),
                                            condition.usable() == 1 ? "is" : "are",
                                            where),
                            "--min-copies forbids acknowledging a write on fewer copies",
                            "Reads continue. Writes resume when enough mirrors are in sync.",
                            Advice.of(
                                    "Bring back the missing mirrors, or accept the risk with %s.",
                                    Action.SET_MIN_COPIES.on(
                                            view.volume().name(), condition.usable())));
            case Cause.NoPlace() -> noPlace(extents, where);
        };
    }

    private Finding unusable(
            VolumeFault.Kind kind, ServerId server, Extents extents, String where) {
        VolumeFault fault = VolumeFault.of(kind, List.of(server), "");
        boolean stopped = hasLastWrites(extents);
        Optional<String> impairment =
                cluster.impairment(server).filter(_ -> kind == VolumeFault.Kind.CUT_OFF);
        return new Finding(
                extents.worst(),
                missing(server, stopped) + where,
                impairment.orElse(fault.cause()),
                stopped
                        ? waits()
                        : condition.writable() == Verdict.NO
                                ? ""
                                : "The volume continues without this mirror.",
                impairment.isPresent()
                        ? Advice.NONE
                        : fault.remedy(VolumeReference.of(view)).asSentence());
    }

    private Finding ofVolume(VolumeFault fault, Urgency urgency) {
        return new Finding(
                urgency,
                urgency == Urgency.STOPPED ? "I/O is blocked" : "I/O may be blocked",
                fault.cause(),
                fault.kind() == VolumeFault.Kind.POWER_LOSS
                        ? "The volume waits: writes are never given up automatically."
                        : "",
                fault.remedy(VolumeReference.of(view)).asSentence());
    }

    private Finding noPlace(Extents extents, String where) {
        long alive = cluster.servers().keySet().stream().filter(cluster::alive).count();
        boolean few = alive < view.volume().policy().mirrors();
        return new Finding(
                extents.worst(),
                "a mirror cannot be placed" + where,
                few
                        ? "every live server already has a mirror"
                        : "no other live server has a device with enough free space",
                few
                        ? "The mirror is created as soon as another server is alive."
                        : "The mirror is created as soon as space is available.",
                few ? "Add a server." : "Add a server or a device, or free some space.");
    }

    private String restartAdvice(ServerId server, boolean stopped) {
        if (stopped) {
            return "Restart " + server + ". " + lastResort();
        }
        if (condition.usable() == 0 && !hasMirror(server, ExtentRow::current)) {
            return "Restarting it does not unblock I/O: its mirror is stale.";
        }
        return "Restart "
                + server
                + ". Only the blocks that changed are resynced."
                + (condition.usable() == 0
                                || hasMirror(server, ExtentRow::retiring)
                                || hasSpareServer()
                        ? ""
                        : " If it is permanently lost, add a server.");
    }

    private static String missing(ServerId server, boolean stopped) {
        return stopped
                ? "I/O is blocked: the last acknowledged writes are on " + server
                : "the mirror on " + server + " is unreachable";
    }

    private static String waits() {
        return "The volume waits: a stale mirror is never promoted automatically.";
    }

    /** The loss of one in-sync mirror is no reason to give up while another may return. */
    private String lastResort() {
        List<ServerId> servers =
                blockedExtents()
                        .limit(1)
                        .flatMap(extent -> extent.current().stream())
                        .map(mirror -> causes.location(mirror).server())
                        .distinct()
                        .sorted()
                        .toList();
        return (servers.size() > 1
                        ? "If the mirrors on " + Count.list(servers) + " are all"
                        : "If it is")
                + " permanently lost, "
                + giveUp();
    }

    private Stream<ExtentRow> blockedExtents() {
        return view.extents().stream()
                .filter(extent ->
                        extent.current().stream()
                                .noneMatch(mirror -> cluster.reachable(causes.location(mirror))));
    }

    /** Says how to continue without the in-sync mirrors of the first extent that has lost them. */
    private String giveUp() {
        String name = VolumeReference.of(view);
        List<MirrorId> stale =
                blockedExtents()
                        .flatMap(extent ->
                                extent.mirrors().stream()
                                        .filter(mirror -> !extent.current().contains(mirror)))
                        .toList();
        return stale.stream()
                        .filter(causes::usable)
                        .findFirst()
                        .map(mirror ->
                                "'ashlar volume override %s --mirror %s --reason lost' shows what promoting a stale mirror would lose."
                                        .formatted(name, mirror))
                        .or(() ->
                                stale.stream()
                                        .map(causes::location)
                                        .filter(at -> cluster.online(at.device()))
                                        .findFirst()
                                        .map(at ->
                                                "start %s, whose stale mirror an override can then promote."
                                                        .formatted(at.server())))
                        .orElse(
                                view.volume().recoverable()
                                        ? "give it up with 'ashlar volume purge %s'."
                                                .formatted(name)
                                        : view.volume().deleted()
                                                ? "restore the clones of %s from backups, and delete them and its snapshots."
                                                        .formatted(name)
                                                : "restore a backup to a new volume, and delete volume %s."
                                                        .formatted(name))
                + DataDiagnosis.otherCopy(view);
    }

    /** Whether a mirror on this server was created to replace a retiring one. */
    private boolean isReplacement(ServerId server) {
        return view.extents().stream()
                .filter(extent -> !extent.retiring().isEmpty())
                .flatMap(extent ->
                        extent.mirrors().stream().filter(m -> !extent.retiring().contains(m)))
                .anyMatch(mirror -> causes.location(mirror).server().equals(server));
    }

    private boolean hasMirror(ServerId server, Function<ExtentRow, List<MirrorId>> among) {
        return view.extents().stream()
                .flatMap(extent -> among.apply(extent).stream())
                .anyMatch(mirror -> causes.location(mirror).server().equals(server));
    }

    private String replaced(ServerId gone) {
        if (waitsAfterPowerLoss()) {
            return "After the power loss, the volume needs all its in-sync mirrors.";
        }
        if (cluster.problem(ProblemKind.WAITS_FOR_SPACE, VolumeReference.of(view)).isPresent()
                && !cluster.inMaintenance(gone)) {
            return "The mirror is not rebuilt completely until there is enough free space.";
        }
        if (hasMirror(gone, ExtentRow::retiring)) {
            return "A replacement mirror is being built on another server.";
        }
        if (cluster.inMaintenance(gone)) {
            return "The mirror is not rebuilt while " + gone + " is in maintenance mode.";
        }
        String after =
                Count.duration(
                        condition.usable() == 1
                                ? cluster.settings().urgentRepairAfter()
                                : cluster.settings().repairAfter());
        return hasSpareServer()
                ? "If this lasts " + after + ", the mirror is rebuilt on another server."
                : "The mirror cannot be rebuilt elsewhere: every other live server already has"
                        + " one.";
    }

    /** Whether a live server with a working device has no reachable mirror of some extent. */
    private boolean hasSpareServer() {
        return cluster.devices().values().stream()
                .filter(device -> cluster.alive(device.server()) && cluster.online(device.id()))
                .anyMatch(device -> !holdsAll(device.server()));
    }

    private boolean holdsAll(ServerId server) {
        return view.extents().stream()
                .allMatch(extent ->
                        extent.mirrors().stream()
                                .map(causes::location)
                                .anyMatch(at ->
                                        at.server().equals(server) && cluster.online(at.device())));
    }

    private String left() {
        return Progress.of(cluster.reports(), Set.of(view.volume().name()));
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
