package io.ashlar.ops.host.cli;

import io.ashlar.ops.attach.UnixListener;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.host.freeze.FreezeScript;
import io.ashlar.ops.host.relay.HostRelay;
import io.ashlar.ops.report.DoneReport;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar relay}: runs the relay of a host. */
@Command(
        name = "relay",
        description =
                "Serves volumes to this machine's programs on a Unix socket, with TLS, failover and ownership. Needs Linux.")
public final class RelayCommand implements Runnable {
    private final Session session;

    @Option(
            names = "--socket",
            defaultValue = HostRelay.SOCKET,
            paramLabel = "PATH",
            description =
                    "The socket to create, unless systemd passes one (default: ${DEFAULT-VALUE}).")
    private Path socket = Path.of("");

    @Option(
            names = "--state-dir",
            defaultValue = HostRelay.STATE,
            paramLabel = "DIR",
            description =
                    "Where the clients' volumes are recorded for the next process (default: ${DEFAULT-VALUE}).")
    private Path state = Path.of("");

    @Option(
            names = "--freeze-hooks",
            defaultValue = FreezeScript.HOOKS,
            paramLabel = "DIR",
            description =
                    "The directory with the programs that prepare volumes for snapshots (default: ${DEFAULT-VALUE}).")
    private Path hooks = Path.of("");

    @Mixin private final ServerOption servers = new ServerOption();

    public RelayCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        HostRelay relay =
                new HostRelay(
                        () -> UnixListener.activated().orElseGet(() -> UnixListener.at(socket)),
                        state,
                        servers.cluster(session),
                        options -> ServerOption.cluster(session.connector(), options),
                        FreezeScript.installed(hooks));
        session.print(new DoneReport("listening", socket.toString()));
        Daemon.serve("the relay", Optional.empty(), relay);
    }
}
