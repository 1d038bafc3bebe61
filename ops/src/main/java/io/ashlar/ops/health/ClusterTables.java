package io.ashlar.ops.health;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.Usage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of servers and devices that a diagnosis is based on.
 *
 * @param usage for each device, the number of mirrors that are assigned to it and their total size
 * @param problems problems that the metadata leader has observed but that are not stored in the
 *     mapping tables
 * @param reports the latest heartbeat reports of live servers
 * @param history recent cluster events, used to find out when a problem began
 */
public record ClusterTables(
        Map<ServerId, ServerRow> servers,
        Map<DeviceId, DeviceRow> devices,
        Map<DeviceId, Usage> usage,
        ClusterSettings settings,
        List<Problem> problems,
        Collection<ServerReport> reports,
        List<NewsRow> history) {
    /** The number of recent events that are searched for start times. */
    private static final int RECENT_EVENTS = 1000;

    /** Queries what the diagnosis of a single volume or server needs. */
    public static ClusterTables ask(MetadataClient metadata) {
        return of(
                metadata,
                metadata.serverDetails(),
                metadata.ask(new Query.ShowStatus(), Answer.Status.class));
    }

    /**
     * Adds the recent events to these answers. A refusal of that query only costs the start times.
     */
    static ClusterTables of(MetadataClient metadata, Answer.Servers answer, Answer.Status status) {
        Answer news = metadata.ask(new Query.ReadNews(-RECENT_EVENTS, RECENT_EVENTS));
        Map<ServerId, ServerRow> servers = new LinkedHashMap<>();
        answer.servers().forEach(row -> servers.put(row.id(), row));
        Map<DeviceId, DeviceRow> devices = new LinkedHashMap<>();
        Map<DeviceId, Usage> usage = new LinkedHashMap<>();
        for (int i = 0; i < answer.devices().size(); i++) {
            DeviceRow row = answer.devices().get(i);
            devices.put(row.id(), row);
            usage.put(row.id(), i < answer.usage().size() ? answer.usage().get(i) : Usage.NONE);
        }
        return new ClusterTables(
                servers,
                devices,
                usage,
                status.settings(),
                status.problems(),
                answer.reports().values(),
                news instanceof Answer.News recent ? recent.rows() : List.of());
    }

    /** When a cause began for a volume, or for any if the name is empty; in ms since 1970. */
    Optional<Long> since(Cause cause, String volume) {
        return switch (cause) {
            case Cause.ServerGone(ServerId server) -> last(NewsKind.SERVER_GONE, server, "", "");
            case Cause.DeviceFailed(ServerId server, var device) ->
                    last(NewsKind.DEVICE_FAILED, server, path(device), "");
            case Cause.DeviceSlow(ServerId server, var device) ->
                    last(NewsKind.DEVICE_SLOW, server, path(device), "");
            case Cause.KeptOut(ServerId server, _) ->
                    last(NewsKind.MIRROR_LEFT, server, "", volume);
            case Cause.Behind(ServerId server) -> last(NewsKind.MIRROR_LEFT, server, "", volume);
            case Cause.RolledBack(ServerId server) ->
                    last(NewsKind.DEVICE_ROLLED_BACK, server, "", "");
            case Cause.Leaving(ServerId server) -> last(NewsKind.SERVER_DRAINING, server, "", "");
            case Cause.NoPlace(),
                    Cause.Suspect(_),
                    Cause.Damaged(_),
                    Cause.CutOff(_),
                    Cause.DeviceHung(_),
                    Cause.OfVolume(_, _, _),
                    Cause.DeviceFull(_, _),
                    Cause.Locked(_),
                    Cause.TooFewCopies() ->
                    Optional.empty();
        };
    }

    /** The time of the newest matching event. An empty string matches any value. */
    private Optional<Long> last(NewsKind kind, ServerId server, String other, String volume) {
        return history.reversed().stream()
                .filter(row -> row.kind() == kind && row.server().equals(server.name()))
                .filter(row -> other.isEmpty() || row.other().equals(other))
                .filter(row -> volume.isEmpty() || row.volume().equals(volume))
                .map(NewsRow::atMillis)
                .findFirst();
    }

    /** A copy with these problems. */
    ClusterTables with(List<Problem> all) {
        return new ClusterTables(servers, devices, usage, settings, all, reports, history);
    }

    /** The leader's first problem of this kind and subject. */
    Optional<Problem> problem(ProblemKind kind, String subject) {
        return problems.stream()
                .filter(problem -> problem.is(kind) && problem.subject().equals(subject))
                .findFirst();
    }

    /** A clause that names what uses the space of a full device. */
    Optional<String> largestUsers(DeviceId device) {
        return fullProblem(device).map(Problem::detail).filter(users -> !users.isEmpty());
    }

    /** Whether the device cannot grow to its size, because its file system is full. */
    boolean hasFullFileSystem(DeviceId device) {
        return reports.stream()
                .anyMatch(report -> report.load().demand().fileSystemFull().contains(device));
    }

    private Optional<Problem> fullProblem(DeviceId device) {
        return row(device)
                .flatMap(row -> problem(ProblemKind.DEVICE_FULL, row.server() + ":" + row.path()));
    }

    boolean alive(ServerId server) {
        return row(server).filter(ServerRow::alive).isPresent();
    }

    boolean online(DeviceId device) {
        return row(device).filter(DeviceRow::online).isPresent();
    }

    boolean slow(DeviceId device) {
        return online(device) && row(device).filter(DeviceRow::slow).isPresent();
    }

    /** The leader's description of a server's fault, if it is impaired. */
    Optional<String> impairment(ServerId server) {
        return Impairments.problemOf(server, problems).map(Problem::message);
    }

    /** Whether coordinators do without the mirrors at this location, where they can. */
    boolean avoided(LocationRow at) {
        return slow(at.device())
                || hasFullFileSystem(at.device())
                || impairment(at.server()).isPresent();
    }

    /** Whether the leader has found that no other device can take the mirrors of this slow one. */
    boolean cannotDrain(DeviceId device) {
        return problems.stream()
                .anyMatch(problem ->
                        problem.is(ProblemKind.SLOW_DEVICE)
                                && problem.detail().equals(device.toString()));
    }

    /** Whether writes to a device fail for lack of space, or soon will. */
    boolean full(DeviceId device) {
        return online(device) && fullProblem(device).isPresent();
    }

    /** The number of mirrors that are assigned to a device. */
    long mirrors(DeviceId device) {
        return usage.getOrDefault(device, Usage.NONE).mirrors();
    }

    /** Whether the device's server has another online device at the same path. */
    boolean isReplaced(DeviceId device) {
        return row(device).stream()
                .flatMap(old ->
                        devicesOf(old.server()).stream()
                                .filter(other -> other.path().equals(old.path())))
                .anyMatch(other -> !other.id().equals(device) && online(other.id()));
    }

    /** Whether a mirror at this location can be read and written now. */
    boolean reachable(LocationRow location) {
        return alive(location.server()) && online(location.device());
    }

    boolean inMaintenance(ServerId server) {
        return row(server).filter(ServerRow::inMaintenance).isPresent();
    }

    boolean draining(ServerId server) {
        return row(server).filter(ServerRow::draining).isPresent();
    }

    boolean draining(DeviceId device) {
        return row(device).filter(DeviceRow::draining).isPresent();
    }

    /** The devices of a server, in table order. */
    List<DeviceRow> devicesOf(ServerId server) {
        return devices.values().stream().filter(row -> row.server().equals(server)).toList();
    }

    String path(DeviceId device) {
        return row(device).map(DeviceRow::path).orElse(device.toString());
    }

    private Optional<ServerRow> row(ServerId server) {
        return Optional.ofNullable(servers.get(server));
    }

    private Optional<DeviceRow> row(DeviceId device) {
        return Optional.ofNullable(devices.get(device));
    }
}
