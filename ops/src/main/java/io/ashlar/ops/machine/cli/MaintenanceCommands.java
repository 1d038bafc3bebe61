package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cli.session.GroupProbe;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.ServerMaintenance;
import io.ashlar.ops.report.DoneReport;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar server maintenance}: the commands before and after a planned reboot. */
@Command(
        name = "maintenance",
        description = "Prepares a server for a reboot, and returns it to service afterwards.")
public record MaintenanceCommands(Session session) {

    @LongRunning(until = "the server can be stopped", timeout = "5min")
    @Command(
            name = "enter",
            description = {
                "Puts a server into maintenance mode, and returns when it can be stopped.",
                "The command is refused if a volume would lose its last spare copy or fall below its --min-copies, or if an NVMe host would lose its last path. Repeat it to extend the time."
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
                    boolean force) {
        Wait wait = session.newWait();
        Check check = force ? Check.NONE : allowNoSpare ? Check.ALLOW_NO_SPARE : Check.SPARE_COPY;
        GroupProbe probe = GroupProbe.start(session);
        Duration window = Duration.ofSeconds(duration.seconds());

        ServerMaintenance maintenance = maintenance(server, wait);
        List<PeerState> peers = ServerMaintenance.memberStates(probe::peers, session);
        session.print(
                wait.enabled()
                        ? maintenance.enter(window, check, peers)
                        : new DoneReport(
                                "entering maintenance",
                                server,
                                maintenance.enterWithoutWaiting(window, check, peers)));
    }

    @LongRunning(
            until =
                    "the server is back and in sync. Without waiting, maintenance mode ends at once, even if the server is down",
            timeout = "1h")
    @Command(
            name = "exit",
            description =
                    "Ends a server's maintenance mode when it is back, and waits for its mirrors and NVMe hosts.")
    void exit(@Parameters(paramLabel = "NAME") String server) {
        Wait wait = session.newWait();

        ServerMaintenance maintenance = maintenance(server, wait);
        session.print(wait.enabled() ? maintenance.exit() : maintenance.exitWithoutWaiting());
    }

    private ServerMaintenance maintenance(String server, Wait wait) {
        return new ServerMaintenance(session, new ServerId(server), wait.timeout());
    }
}
