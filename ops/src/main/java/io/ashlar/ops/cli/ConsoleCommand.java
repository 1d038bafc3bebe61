package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.ops.cli.config.TrustedNetworkOption;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.console.ClusterWatch;
import io.ashlar.ops.console.Console;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.health.GroupWatch;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ashlar console}: serves the web console. It is a separate process, so that browsers never
 * connect to a storage or metadata daemon.
 */
@Command(
        name = "console",
        description = "Serves a read-only web page with the state of the cluster.")
final class ConsoleCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:10880",
            description = "The HTTP address to listen on (default: ${DEFAULT-VALUE}).")
    private Optional<HostPort> listen = Optional.empty();

    @Mixin private final TrustedNetworkOption network = new TrustedNetworkOption();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the console accepts connections.")
    private Optional<Path> readyFile = Optional.empty();

    ConsoleCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        HostPort address = listen.orElseThrow();
        network.require(address, "the cluster's state");
        GroupWatch peers = new GroupWatch(new MetadataGroup(session.group(), session.tls()));

        Console console = Console.start(address, new ClusterWatch(session, peers::peers));
        Daemon.serve("console on http://" + console.address() + "/", readyFile, console);
    }
}
