package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.agent.Agent;
import io.ashlar.ops.agent.MachineNvmeKey;
import io.ashlar.ops.agent.RemoteUnits;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.daemon.HangupSignal;
import io.ashlar.ops.machine.setup.JoinCheck;
import io.ashlar.ops.systemd.ControlSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar agent}: the daemon that every machine of the built-in authority runs. */
@Command(
        name = "agent",
        description = {
            "Renews this machine's certificate, and keeps its list of machines current.",
            "On a member, it also lets other machines join."
        })
final class AgentCommand implements Runnable {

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
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the agent has started.")
    private Optional<Path> readyFile = Optional.empty();

    AgentCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        HangupSignal.reads(List.of());
        Path path =
                directory
                        .or(session::tlsDirectory)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.INVALID,
                                        "the agent needs a TLS directory: add --tls DIR"));
        Agent agent = new Agent(path, () -> Ashlar.connect(session.namedGroup(), session.tls()));
        RemoteUnits.serve(
                agent, ControlSocket.forAgentOf(path), unit -> Ashlar.mistakes(unit.command()));
        agent.routeBeforeJoin(
                JoinCheck.PATH,
                (role, fields) ->
                        JoinCheck.answer(agent.metadata(), agent.self().name(), role, fields));
        MachineNvmeKey.addTo(agent);
        agent.start(listen);
        Daemon.serve("agent " + agent.self().name(), readyFile, agent);
    }
}
