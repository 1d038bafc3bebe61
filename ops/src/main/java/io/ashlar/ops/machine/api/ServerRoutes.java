package io.ashlar.ops.machine.api;

import static io.ashlar.ops.api.route.Access.CHANGE_CLUSTER;
import static io.ashlar.ops.api.route.Access.OPERATE;
import static io.ashlar.ops.api.route.Access.READ_CLUSTER;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Parameter;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.machine.ServerMaintenance;
import io.ashlar.ops.machine.ServerRetirement;
import io.ashlar.ops.machine.ServersReport;
import io.ashlar.ops.machine.ServersReport.Server;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** The routes for servers, their devices and their maintenance mode. */
public record ServerRoutes(JobRunner jobs, Supplier<List<PeerState>> peers) {

    private static final String SERVER = "/v1/servers/{server}";
    private static final String DEVICE = SERVER + "/devices/{device}";
    private static final Duration ENTER_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration EXIT_TIMEOUT = Duration.ofHours(1);
    private static final Parameter FORCE =
            Parameter.flag(
                    "force", "Proceeds even if the server has the last path of an NVMe host.");

    record Drain(
            @JsonPropertyDescription("True moves all mirrors away; false stops that.")
                    boolean draining) {}

    record NewDeviceClass(
            @JsonPropertyDescription("Such as `nvme` or `hdd`.") String deviceClass) {}

    record MaintenanceEntry(
            @JsonPropertyDescription(
                            "The time after which it expires, at most `7d`. The default is `1h`.")
                    Optional<String> period,
            @JsonPropertyDescription("Accepts that volumes have no spare copy meanwhile.")
                    Optional<Boolean> allowNoSpare,
            @JsonPropertyDescription("Skips all checks. Volumes may become unavailable.")
                    Optional<Boolean> force) {

        Check check() {
            return force.orElse(false)
                    ? Check.NONE
                    : allowNoSpare.orElse(false) ? Check.ALLOW_NO_SPARE : Check.SPARE_COPY;
        }
    }

    record MaintenanceExit(
            @JsonPropertyDescription("Ends it at once, even if the server is down.")
                    Optional<Boolean> noWait) {}

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/servers",
                                "listServers",
                                READ_CLUSTER,
                                "Lists the servers with their devices.")
                        .lists(Server.class, call -> call.paging().of(all(call), Server::name)),
                Route.of(
                                "GET " + SERVER,
                                "getServer",
                                READ_CLUSTER,
                                "Shows a server with its devices.")
                        .answers(200, Server.class, ServerRoutes::show),
                Route.of(
                                "DELETE " + SERVER,
                                "removeServer",
                                CHANGE_CLUSTER,
                                "Removes a stopped server that holds no mirrors.")
                        .with(FORCE)
                        .performs(call -> retirement(call).remove(call.flag(FORCE))),
                Route.of(
                                "PUT " + SERVER + "/drain",
                                "drainServer",
                                OPERATE,
                                "Starts or stops moving all mirrors off a server.")
                        .with(FORCE)
                        .answers(200, Drain.class, Server.class, ServerRoutes::drain),
                Route.of(
                                "POST " + SERVER + "/drain",
                                "evacuateServer",
                                OPERATE,
                                "Drains a server. The job succeeds when it is empty, and fails if its mirrors have nowhere to go.")
                        .with(FORCE)
                        .answers(202, Job.class, this::evacuate),
                Route.of(
                                "POST " + SERVER + "/maintenance/enter",
                                "enterMaintenance",
                                OPERATE,
                                "Puts a server into maintenance mode. The job succeeds when the server can be stopped.")
                        .answers(202, MaintenanceEntry.class, Job.class, this::enter),
                Route.of(
                                "POST " + SERVER + "/maintenance/exit",
                                "exitMaintenance",
                                OPERATE,
                                "Ends a server's maintenance mode when it is back. The job succeeds when its mirrors are in sync.")
                        .answers(202, MaintenanceExit.class, Job.class, this::exit),
                Route.of(
                                "DELETE " + DEVICE,
                                "removeDevice",
                                CHANGE_CLUSTER,
                                "Removes a failed device that holds no mirrors.")
                        .performs(call ->
                                submit(call, new Command.RemoveDevice(server(call), device(call)))),
                Route.of(
                                "PUT " + DEVICE + "/drain",
                                "drainDevice",
                                OPERATE,
                                "Starts or stops moving all mirrors off a device.")
                        .answers(200, Drain.class, Server.class, ServerRoutes::drainDevice),
                Route.of(
                                "POST " + DEVICE + "/drain",
                                "evacuateDevice",
                                OPERATE,
                                "Drains a device. The job succeeds when it is empty, and fails if its mirrors have nowhere to go.")
                        .answers(202, Job.class, this::evacuateDevice),
                Route.of(
                                "PUT " + DEVICE + "/class",
                                "setDeviceClass",
                                OPERATE,
                                "Changes the class of a device.")
                        .answers(200, NewDeviceClass.class, Server.class, ServerRoutes::setClass));
    }

    private static ServerId server(Call call) {
        return Arguments.checked(() -> new ServerId(call.path("server")));
    }

    private static DeviceId device(Call call) {
        return Arguments.checked(() -> new DeviceId(UUID.fromString(call.path("device"))));
    }

    private static void submit(Call call, Command command) {
        call.cluster().submit(command, Answer.Done.class);
    }

    private static List<Server> all(Call call) {
        return ServersReport.of(call.cluster().serverDetails()).servers();
    }

    private static Server show(Call call) {
        String name = server(call).name();
        return all(call).stream()
                .filter(server -> server.name().equals(name))
                .findFirst()
                .orElseThrow(() -> call.notFound("server"));
    }

    private static ServerRetirement retirement(Call call) {
        return new ServerRetirement(call.cluster(), server(call));
    }

    private static Server drain(Call call, Drain wanted) {
        if (wanted.draining) {
            retirement(call).drain(call.flag(FORCE));
        } else {
            submit(call, new Command.DrainServer(server(call), false));
        }
        return show(call);
    }

    private static Server drainDevice(Call call, Drain wanted) {
        submit(call, new Command.DrainDevice(server(call), device(call), wanted.draining));
        return show(call);
    }

    private Job evacuate(Call call) {
        ServerId server = server(call);
        boolean force = call.flag(FORCE);
        return jobs.start(
                call,
                "",
                job -> {
                    new ServerRetirement(job.cluster(), server).drain(force);
                    new MirrorMoves(job.cluster())
                            .awaitDrained(server, Wait.unlimited(), done -> job.show(done, 0));
                    return JobResult.NONE;
                });
    }

    private Job evacuateDevice(Call call) {
        ServerId server = server(call);
        DeviceId device = device(call);
        return jobs.start(
                call,
                "",
                job -> {
                    MirrorMoves moves = new MirrorMoves(job.cluster());
                    moves.awaitDrained(
                            moves.drain(server.name(), device.toString(), true),
                            Wait.unlimited(),
                            done -> job.show(done, 0));
                    return JobResult.NONE;
                });
    }

    private static Server setClass(Call call, NewDeviceClass wanted) {
        new MirrorMoves(call.cluster())
                .setClass(
                        server(call),
                        call.path("device"),
                        Arguments.checked(() -> new DeviceClass(wanted.deviceClass)));
        return show(call);
    }

    private Job enter(Call call, MaintenanceEntry wanted) {
        ServerId server = server(call);
        Period period = Arguments.checked(() -> Period.parse(wanted.period.orElse("1h")));
        return jobs.start(
                call,
                "",
                job -> {
                    new ServerMaintenance(job.cluster(), server, ENTER_TIMEOUT)
                            .enter(
                                    Duration.ofSeconds(period.seconds()),
                                    wanted.check(),
                                    peers.get())
                            .problems()
                            .forEach(warning -> job.warn(warning.message()));
                    return JobResult.NONE;
                });
    }

    private Job exit(Call call, MaintenanceExit wanted) {
        ServerId server = server(call);
        return jobs.start(
                call,
                "",
                job -> {
                    ServerMaintenance maintenance =
                            new ServerMaintenance(job.cluster(), server, EXIT_TIMEOUT);
                    (wanted.noWait.orElse(false)
                                    ? maintenance.exitWithoutWaiting()
                                    : maintenance.exit())
                            .problems()
                            .forEach(warning -> job.warn(warning.message()));
                    return JobResult.NONE;
                });
    }
}
