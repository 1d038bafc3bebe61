package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.console.ClusterWatch;
import io.ashlar.ops.console.Console;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.explain.GroupWatch;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar console}: a process of its own, so that no daemon opens a door for browsers. */
@Command(name = "console", description = "Shows the cluster on a web page, which changes nothing.")
final class ConsoleCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:10880",
            description = "Where browsers connect (${DEFAULT-VALUE}).")
    private Optional<HostPort> listen = Optional.empty();

    @Option(
            names = "--trusted-network",
            description =
                    "With --listen beyond this machine: whoever reaches it may see all of the page,"
                            + " in plain text.")
    private boolean trusted;

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "Written when the console answers.")
    private Optional<Path> readyFile = Optional.empty();

    ConsoleCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        HostPort address = listen.orElseThrow();
        if (!address.isLoopback() && !trusted) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "whoever reaches %s would see the cluster: add --trusted-network if all may, or listen on 127.0.0.1 and come through 'ssh -L'"
                            .formatted(address));
        }
        GroupWatch peers = new GroupWatch(new MetadataGroup(session.group(), session.tls()));
        session.withClient(metadata -> {
            Console console = Console.start(address, new ClusterWatch(metadata, peers::peers));
            Daemon.serve("console on http://" + console.address() + "/", readyFile, console);
            return console;
        });
    }
}
