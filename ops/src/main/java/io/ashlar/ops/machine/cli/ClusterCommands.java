package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.FinalizeUpgrade;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.ops.agent.RemoteUnits;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.machine.ClusterShutdown;
import io.ashlar.ops.machine.ClusterUnits;
import io.ashlar.ops.machine.RollingRestart;
import io.ashlar.ops.machine.ServerMaintenance;
import io.ashlar.ops.machine.setup.PortProbe;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.systemd.Units;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar cluster}: restarts, stops and starts all daemons, and finalizes an upgrade. */
@Command(
        name = "cluster",
        description =
                "Finalizes an upgrade, or restarts, shuts down or starts all daemons of a cluster that 'init' has set up.")
public record ClusterCommands(Session session) {
    /** Well above the time after which systemd kills a daemon that does not stop. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

    @LongRunning(until = "all daemons have restarted", local = true)
    @Command(
            name = "restart",
            description =
                    "Restarts the daemons one at a time, while clients keep working. Run it after a package upgrade.")
    void restart(
            @Option(
                            names = "--allow-no-spare",
                            description =
                                    "Accepts that volumes of two mirrors run on one copy, and that volumes of one mirror are unavailable.")
                    boolean allowNoSpare,
            @Option(
                            names = "--step-timeout",
                            paramLabel = "DURATION",
                            defaultValue = "30min",
                            description =
                                    "The longest wait for a daemon to start or to catch up (default: ${DEFAULT-VALUE}).")
                    Duration timeout) {
        ClusterUnits units = units(timeout);
        Check check = allowNoSpare ? Check.ALLOW_NO_SPARE : Check.SPARE_COPY;

        List<Warning> warnings =
                new RollingRestart(
                                units,
                                session,
                                () ->
                                        ServerMaintenance.memberStates(
                                                session.survey()::peersWithin, session),
                                check)
                        .run();
        session.print(new DoneReport("restarted", "the cluster", warnings));
    }

    @Command(
            name = "finalize",
            description =
                    "Enables the features of this release, and rules out a rollback. Run it when all metadata peers and servers are upgraded.")
    void finalizeUpgrade(
            @Option(
                            names = "--force",
                            description =
                                    "Accepts unreachable metadata peers and servers, which can then only return upgraded.")
                    boolean force) {
        if (session.ask(new Query.ShowVersions(), Answer.Versions.class).level()
                < ClusterVersion.LATEST.level()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the upgrade cannot be finalized until the metadata leader runs %s: 'ashlar status' names the older processes"
                            .formatted(ClusterVersion.LATEST));
        }
        session.submit(new FinalizeUpgrade(force), Answer.Done.class);
        session.print(new DoneReport("finalized", "the upgrade"));
    }

    @LongRunning(until = "all daemons have stopped", local = true)
    @Command(
            name = "shutdown",
            description = "Stops the daemons in order, so that the machines can be powered off.")
    void shutdown(
            @Option(
                            names = "--force",
                            description =
                                    "Stops them even if volumes are in use, or the metadata group does not answer.")
                    boolean force) {
        ClusterShutdown shutdown = new ClusterShutdown(units(STOP_TIMEOUT));
        if (!force) {
            shutdown.requireIdle(session);
        }
        // With --force, the group may be unable to record it.
        session.recordIfPossible(new Audit("cluster.shutdown", "", force ? "force" : ""));
        ClusterAddresses known = ClusterAddresses.in(session.tlsDirectory().orElseThrow());
        List<HostPort> addresses =
                Stream.of(known.api(), known.nbd(), known.metadata())
                        .flatMap(List::stream)
                        .toList();
        shutdown.stop(() -> PortProbe.listening(addresses));
        session.print(new DoneReport("stopped", "the cluster"));
    }

    @LongRunning(until = "all daemons serve", local = true)
    @Command(name = "start", description = "Starts the daemons after 'shutdown', without a reboot.")
    void start(
            @Option(
                            names = "--step-timeout",
                            paramLabel = "DURATION",
                            defaultValue = "10min",
                            description =
                                    "The longest wait for a daemon to start (default: ${DEFAULT-VALUE}).")
                    Duration timeout) {
        new ClusterShutdown(units(timeout)).start();
        session.print(new DoneReport("started", "the cluster"));
    }

    /** Uses this machine's copy of the list, because the metadata group may be stopped. */
    private ClusterUnits units(Duration timeout) {
        TlsFiles tls =
                session.tls()
                        .filter(files -> files.self().filter(Machine::isMember).isPresent())
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "run this command as root on a member of a cluster that 'ashlar init' has set up"));
        AgentClient client = new AgentClient(tls.directory());
        Map<String, Units> machines = new HashMap<>();
        tls.machines()
                .orElseThrow()
                .members()
                .forEach(member -> machines.put(member.name(), new RemoteUnits(client, member)));
        return new ClusterUnits(machines, timeout, this::announce);
    }

    private void announce(String step) {
        BackgroundCommand.workBegins();
        session.remark(step);
    }
}
