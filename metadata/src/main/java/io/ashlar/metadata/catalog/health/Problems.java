package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.CopyTargets;
import io.ashlar.metadata.catalog.rules.CopyTargets.Choice;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Names;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds and describes the conditions that need an operator's attention. */
public final class Problems {

    /**
     * The maximum number of mirrors to check for a drain. Later checks reach the others as these
     * move away.
     */
    private static final int MAX_CHECKED_MIRRORS = 256;

    private final TablesView tables;
    private final LeaderView leader;
    private final Availability availability;

    public Problems(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
        this.availability = new Availability(tables, leader);
    }

    /** Describes servers that are unreachable, or that cannot be drained. */
    private List<Problem> ofServers() {
        List<Problem> problems = new ArrayList<>();
        Set<ServerId> named = new HashSet<>(leader.cutOff());
        for (ServerReport report : leader.reports().values()) {
            report.unreached().forEach(u -> named.add(u.server()));
        }
        for (ServerRow server : tables.servers().rows()) {
            // An impairment is the more exact cause.
            if (named.contains(server.id())
                    && !server.inMaintenance()
                    && !leader.impairments().has(server.id())) {
                unreached(server).ifPresent(problems::add);
            }
            server.maintenance()
                    .ifPresent(window ->
                            problems.add(
                                    maintenance(server.id(), window)
                                            .since(
                                                    window.expired()
                                                            ? window.untilMillis()
                                                            : window.sinceMillis(),
                                                    leader.clockMillis())));
            if (server.draining()) {
                stuck(server).ifPresent(problems::add);
            }
        }
        return problems;
    }

    static String utc(long millis) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(millis / 1000, 0, ZoneOffset.UTC);
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time) + "Z";
    }

    private static Problem maintenance(ServerId server, MaintenanceWindow window) {
        Remedy exit = Action.EXIT_MAINTENANCE.on(server);
        String until = utc(window.untilMillis());
        return window.expired()
                ? ProblemKind.MAINTENANCE_EXPIRED.of(
                        server.name(),
                        Advice.of(
                                "the maintenance mode of server '%s' expired at %s, so repair is no longer delayed: run %s, or enter it again",
                                server, until, exit))
                : ProblemKind.MAINTENANCE.of(
                        server.name(),
                        Advice.of(
                                "server '%s' is in maintenance mode until %s: when the work is done, run %s",
                                server, until, exit));
    }

    /**
     * Describes the problems of servers, blocked copies, and scheduled snapshots and backups that
     * failed or are overdue.
     *
     * @param users names what takes the space of a device
     */
    public List<Problem> ofServersAndSchedules(Function<DeviceId, String> users) {
        List<Problem> problems = ofServers();
        problems.addAll(ImpairmentProblems.find(leader.impairments()));
        tables.devices().rows().stream()
                .filter(device -> device.slow() && !availability.missing().contains(device.id()))
                .map(this::slow)
                .forEach(problems::add);
        leader.loads()
                .flatMap(load -> load.unreadable().stream())
                .flatMap(range ->
                        tables
                                .volumes()
                                .get(range.volume())
                                .map(volume ->
                                        range.problem(
                                                Views.reference(tables, volume),
                                                volume.hasSource()))
                                .stream())
                .sorted(Comparator.comparing(Problem::subject))
                .limit(ProblemKind.MAX_LISTED)
                .forEach(problems::add);
        problems.addAll(SpaceWaits.find(tables, leader));
        problems.addAll(StalledCopies.find(tables, leader));
        problems.addAll(VolumeProblems.interruptedRewrites(tables, leader));
        tables.table(Schema.MISSING_DATA).rows().stream()
                .limit(ProblemKind.MAX_LISTED)
                .map(tables.volumes()::require)
                .forEach(volume ->
                        problems.add(
                                ProblemKind.DATA_MISSING.of(
                                        volume.name(),
                                        MissingData.describe(volume).orElseThrow())));
        problems.addAll(ScheduleProblems.find(tables, leader.nowMillis()));

        problems.addAll(BackupProblems.find(tables, leader.clockMillis()));
        Health health = new Health(tables, leader, Set.of());
        problems.addAll(LostBlockProblems.find(health));
        problems.addAll(ReplicationProblems.find(health));
        problems.addAll(CertificateProblems.find(tables, leader));
        problems.addAll(TokenExpiry.find(tables, leader.clockMillis()));
        problems.addAll(failingReceivers());
        problems.addAll(FillingDevices.find(tables, leader, users));
        problems.addAll(SpareCapacity.find(tables, leader));
        problems.addAll(ServerProblems.ofRedundancy(tables, leader));
        if (tables.cluster().rebuilt()) {
            problems.add(
                    ProblemKind.TABLES_REBUILT.of(
                            "",
                            "the mapping tables were rebuilt without their schedules, so no snapshots or backups are made: create the schedules, selectors, replication groups and notification receivers again, then run 'ashlar settings --balancer on'"));
        }
        problems.addAll(new HostHealth(tables, leader).problems());
        problems.addAll(leader.findings().kubernetes());
        problems.removeIf(problem -> DrillVolume.isName(problem.subject()));
        return problems;
    }

    private Problem slow(DeviceRow device) {
        ServerId server = device.server();
        String slow =
                "device %s of server '%s' is much slower than the others of its class"
                        .formatted(device.path(), server);
        if (device.draining()) {
            return ProblemKind.SLOW_DEVICE.of(
                    server.name(),
                    slow
                            + ", and is being drained; when it is empty, replace its disk, and restart "
                            + server);
        }
        return canBeDrained(device)
                ? ProblemKind.SLOW_DEVICE.of(
                        server.name(),
                        Advice.of(
                                "%s: check its disk, or move its mirrors with %s",
                                slow, Action.DRAIN_DEVICE.on(server, device.path())))
                : ProblemKind.SLOW_DEVICE
                        .of(
                                server.name(),
                                slow
                                        + ", and no other device can take its mirrors: check its disk, or add a device to "
                                        + server)
                        .withDetail(device.id().toString());
    }

    /** Whether other devices can take the first mirrors of this one. */
    private boolean canBeDrained(DeviceRow device) {
        CopyTargets targets =
                new CopyTargets(
                        Placement.over(tables, leader).exclude(device.id()),
                        SpaceRule.of(tables, leader));
        for (var placed : Views.firstMirrors(tables, device.id(), MAX_CHECKED_MIRRORS)) {
            ExtentRow extent = tables.extents().require(placed.getValue().extent());
            VolumeRow volume = tables.volumes().require(extent.volume());
            List<MirrorId> others =
                    extent.mirrors().stream()
                            .filter(mirror -> !mirror.equals(placed.getKey().mirror()))
                            .toList();
            if (others.size() < volume.policy().mirrors()
                    && !(targets.choose(volume, extent, others, false, Optional.empty())
                            instanceof Choice.Found)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Describes which servers cannot reach this one, or that it cannot reach most of the others.
     */
    public Optional<Problem> unreached(ServerRow server) {
        Map<ServerId, ServerReport.Unreached> by = new TreeMap<>();
        leader.reports()
                .forEach((from, report) ->
                        report.unreached().stream()
                                .filter(u -> u.server().equals(server.id()))
                                .filter(_ -> !isAtFault(from, server.id()))
                                .forEach(u -> by.put(from, u)));
        boolean cutOff = leader.cutOff().contains(server.id());
        if (by.isEmpty() && !cutOff) {
            return Optional.empty();
        }
        String consequence = cutOff ? "; it gets no mirrors until this is fixed" : "";
        if (by.isEmpty()) {
            return Optional.of(
                    ProblemKind.UNREACHABLE.of(
                            server.id().name(),
                            "server '%s' is alive, but does not reach most of the others%s: check its firewall and its certificate authority"
                                    .formatted(server.id(), consequence)));
        }
        ServerReport.Unreached longest =
                by.values().stream()
                        .max(Comparator.comparing(ServerReport.Unreached::since))
                        .orElseThrow();
        return Optional.of(
                ProblemKind.UNREACHABLE.of(
                        server.id().name(),
                        "server '%s' is alive, but %s cannot reach it at %s, for %s s now (%s)%s: check its --peer address, its firewall and its certificate"
                                .formatted(
                                        server.id(),
                                        Names.all(by.keySet()),
                                        server.peerAddress(),
                                        longest.since().toSeconds(),
                                        longest.reason(),
                                        consequence)));
    }

    /**
     * Whether a failed connection is more likely the fault of the reporting server. That is the
     * case if the reporting server is cut off itself, or if the connection fails in both directions
     * and fewer servers can reach the reporting server than the other one.
     */
    private boolean isAtFault(ServerId from, ServerId other) {
        if (leader.cutOff().contains(from) != leader.cutOff().contains(other)) {
            return leader.cutOff().contains(from);
        }
        Set<ServerId> missFrom = notReaching(from);
        int more = missFrom.size() - notReaching(other).size();
        return missFrom.contains(other) && (more > 0 || (more == 0 && from.compareTo(other) > 0));
    }

    /** A volume with a mirror that has no target, and the space that it lacks, if any. */
    private record Unplaced(VolumeRow volume, String need) {}

    /**
     * Describes mirrors that cannot leave a draining server, because no other server can take them.
     */
    private Optional<Problem> stuck(ServerRow server) {
        Placement placement = Placement.over(tables, leader);
        SpaceRule space = SpaceRule.of(tables, leader);
        CopyTargets targets = new CopyTargets(placement, space);
        long stuck = 0;
        Optional<Unplaced> example = Optional.empty();
        List<VolumeExtent> placed = placed(server.id());
        for (VolumeExtent at : placed) {
            ExtentRow extent = tables.extents().require(at.extent());
            VolumeRow volume = tables.volumes().require(at.volume());
            List<MirrorId> staying = staying(extent);
            if (staying.size() >= volume.policy().mirrors()) {
                continue;
            }
            Choice choice = targets.choose(volume, extent, staying, false, Optional.empty());
            if (!(choice instanceof Choice.Found)) {
                stuck++;
                String need =
                        choice instanceof Choice.NoSpace(DeviceId closest, long bytes)
                                ? ": " + space.describe(closest, bytes)
                                : "";
                example = example.or(() -> Optional.of(new Unplaced(volume, need)));
            }
        }
        String mirrors = (placed.size() == MAX_CHECKED_MIRRORS ? "at least " : "") + stuck;
        if (example.isEmpty()) {
            return Optional.empty();
        }
        Unplaced unplaced = example.get();
        VolumeRow volume = unplaced.volume();
        int wanted = volume.policy().mirrors();
        Set<ServerId> usable = placement.usable(volume.policy());
        boolean few = usable.size() < wanted;
        String why =
                few
                        ? "volume '%s' needs %s servers, and without this one %s can hold mirrors (%s)"
                                .formatted(
                                        Views.reference(tables, volume),
                                        wanted,
                                        usable.size(),
                                        Names.all(usable))
                        : "no device of another server has room for the mirrors of volume '%s'%s%s"
                                .formatted(
                                        Views.reference(tables, volume),
                                        volume.policy().strictZones() ? " in a separate zone" : "",
                                        unplaced.need());
        return Optional.of(
                ProblemKind.STUCK.of(
                        server.id().name(),
                        Advice.of(
                                "server '%s' cannot be drained: %s of its mirrors have nowhere to go, because %s; add %s, or keep this one with %s",
                                server.id(),
                                mirrors,
                                why,
                                few ? "a server" : "devices",
                                Action.UNDRAIN_SERVER.on(server.id()))));
    }

    /** Returns the first mirrors on a server, up to the limit. */
    private List<VolumeExtent> placed(ServerId server) {
        List<VolumeExtent> placed = new ArrayList<>();
        for (DeviceRow device : Views.devicesOf(tables, server).toList()) {
            Views.firstMirrors(tables, device.id(), MAX_CHECKED_MIRRORS - placed.size())
                    .forEach(row -> placed.add(row.getValue()));
        }
        return placed;
    }

    /** Returns the mirrors of the extent whose servers are not draining. */
    private List<MirrorId> staying(ExtentRow extent) {
        return extent.mirrors().stream()
                .filter(mirror ->
                        !tables.servers().require(Views.serverOf(tables, mirror)).draining())
                .toList();
    }

    /** Returns the servers that report that they cannot reach this one. */
    private Set<ServerId> notReaching(ServerId server) {
        return leader.reports().entrySet().stream()
                .filter(report ->
                        report.getValue().unreached().stream()
                                .anyMatch(u -> u.server().equals(server)))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private List<Problem> failingReceivers() {
        return tables.table(Schema.RECEIVERS).rows().stream()
                .filter(row -> !row.delivery().failure().isEmpty())
                .map(row ->
                        ProblemKind.RECEIVER_FAILING.of(
                                row.name(),
                                "notifications do not reach receiver '%s' (%s): repair it, and run 'ashlar notify test %s'"
                                        .formatted(
                                                row.name(), row.delivery().failure(), row.name())))
                .toList();
    }
}
