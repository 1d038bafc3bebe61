package io.ashlar.ops.cli;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.action.server.ServerMaintenance;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.MetadataRequests;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar server maintenance}: the commands before and after a planned reboot. */
@Command(
        name = "maintenance",
        description = "Prepares a server for a reboot, and returns it to service afterwards.")
final class MaintenanceCommands {
    private final Session session;

    MaintenanceCommands(Session session) {
        this.session = session;
    }

    @Command(
            name = "enter",
            description = {
                "Puts a server into maintenance mode, and returns when it can be stopped.",
                "The server hands its leases over and gets no new mirrors, and its mirrors are not rebuilt while it is down. The command is refused if a volume would lose its last spare copy or fall below its --min-copies, or if an NVMe host would lose its last path. Repeat it to extend the time."
            })
    void enter(
            @Parameters(paramLabel = "NAME") String server,
            @Option(
                            names = "--for",
                            paramLabel = "PERIOD",
                            defaultValue = "1h",
                            description =
                                    "The time after which maintenance mode expires, at most 7d (default: ${DEFAULT-VALUE}).")
                    Period duration,
            @Option(
                            names = "--allow-no-spare",
                            description =
                                    "Accepts that volumes of two mirrors run on one copy, and that volumes of one mirror are unavailable.")
                    boolean allowNoSpare,
            @Option(
                            names = "--force",
                            description = "Skips all checks. Volumes may become unavailable.")
                    boolean force,
            @Option(
                            names = "--timeout",
                            paramLabel = "PERIOD",
                            defaultValue = "5min",
                            description =
                                    "How long to wait for the handovers (default: ${DEFAULT-VALUE}).")
                    Period timeout) {
        Check check = force ? Check.NONE : allowNoSpare ? Check.ALLOW_NO_SPARE : Check.SPARE_COPY;
        PeerSurvey survey = session.survey();
        session.print(
                session.withClient(
                        survey,
                        metadata ->
                                maintenance(metadata, server, timeout)
                                        .enter(
                                                Duration.ofSeconds(duration.seconds()),
                                                check,
                                                ServerMaintenance.memberStates(
                                                        survey, MetadataRequests.over(metadata)))));
    }

    @Command(
            name = "exit",
            description =
                    "Waits for a server to return, ends its maintenance mode, and waits until its mirrors are in sync and its NVMe hosts have reconnected.")
    void exit(
            @Parameters(paramLabel = "NAME") String server,
            @Option(
                            names = "--no-wait",
                            description =
                                    "Ends maintenance mode at once, even if the server is down.")
                    boolean noWait,
            @Option(
                            names = "--timeout",
                            paramLabel = "PERIOD",
                            defaultValue = "1h",
                            description =
                                    "How long to wait for the server and its mirrors (default: ${DEFAULT-VALUE}).")
                    Period timeout) {
        session.print(
                session.withClient(metadata -> {
                    ServerMaintenance maintenance = maintenance(metadata, server, timeout);
                    return noWait ? maintenance.exitWithoutWaiting() : maintenance.exit();
                }));
    }

    private static ServerMaintenance maintenance(
            MetadataClient metadata, String server, Period timeout) {
        return new ServerMaintenance(
                MetadataRequests.over(metadata),
                new ServerId(server),
                Duration.ofSeconds(timeout.seconds()));
    }
}
