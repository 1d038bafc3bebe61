package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.agent.Agent;
import io.ashlar.ops.agent.MachineNvmeKey;
import io.ashlar.ops.agent.MachineUnits;
import io.ashlar.ops.agent.RemoteUnits;
import io.ashlar.ops.cli.config.CheckedOptions;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.daemon.HangupSignal;
import io.ashlar.ops.machine.setup.JoinCheck;
import io.ashlar.ops.systemd.ControlSocket;
import io.ashlar.ops.systemd.Unit;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar agent}: the daemon that every machine of the built-in authority runs. */
@Command(
        name = "agent",
        description = {
            "Renews this machine's certificate, and keeps its list of machines current.",
            "On a member, it also lets other machines join, and can run the runner and the API."
        })
final class AgentCommand implements Runnable, CheckedOptions {

    private final Session session;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description =
                    "The address on which a member listens (default: the one in 'machine list').")
    private Optional<HostPort> listen = Optional.empty();

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "The TLS directory to keep current, while a cluster adopts the built-in authority (default: that of --tls).")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--runner",
            paramLabel = "FILE",
            description = "Runs a runner in this process, with this configuration file.")
    private Optional<Path> runner = Optional.empty();

    @Option(
            names = "--api",
            paramLabel = "FILE",
            description = "Runs an API instance in this process, with this configuration file.")
    private Optional<Path> api = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the agent has started.")
    private Optional<Path> readyFile = Optional.empty();

    AgentCommand(Session session) {
        this.session = session;
    }

    /** The agent starts in spite of these, because the machine's certificate depends on it. */
    @Override
    public List<Refusal> refusals() {
        return Stream.concat(refusals("runner", runner), refusals("api", api)).toList();
    }

    private static Stream<Refusal> refusals(String daemon, Optional<Path> config) {
        return config.stream()
                .flatMap(file -> Ashlar.mistakes(daemon, file).stream())
                .map(mistake -> new Refusal(Optional.of(daemon), mistake));
    }

    @Override
    public void run() {
        Path path =
                directory
                        .or(session::tlsDirectory)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "the agent needs a TLS directory: add --tls DIR"));
        MachineUnits units = new MachineUnits(ControlSocket.forAgentOf(path), Ashlar::mistakes);
        HangupSignal.reads(units::reloadables);
        Agent agent = new Agent(path, () -> Ashlar.connect(session.namedGroup(), session.tls()));
        RemoteUnits.serve(agent, units);
        agent.routeBeforeJoin(
                JoinCheck.PATH,
                (role, fields) ->
                        JoinCheck.answer(agent.metadata(), agent.self().name(), role, fields));
        MachineNvmeKey.addTo(agent);
        // Before the agent listens, so that no request for these daemons goes to systemd.
        runner.ifPresent(file -> host(units, Unit.RUNNER, file));
        api.ifPresent(file -> host(units, Unit.API, file));
        agent.start(listen);
        Daemon.serve(
                "agent " + agent.self().name(),
                readyFile,
                () -> {
                    agent.close();
                    units.close();
                });
    }

    /** Each start reads the file again. */
    private static void host(MachineUnits units, Unit unit, Path file) {
        units.host(unit, lifecycle -> Ashlar.configured(unit.command(), file).run(lifecycle));
    }
}
