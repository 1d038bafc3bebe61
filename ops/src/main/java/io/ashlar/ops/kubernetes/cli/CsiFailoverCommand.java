package io.ashlar.ops.kubernetes.cli;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.kubernetes.failover.Failover;
import io.ashlar.ops.kubernetes.share.ShareStore;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar csi-failover}: moves the pods of lost Kubernetes nodes. */
@Command(name = "csi-failover", description = "Fences lost Kubernetes nodes, and moves their pods.")
public final class CsiFailoverCommand implements Runnable {

    private final Session session;

    @Option(
            names = "--service-account",
            paramLabel = "DIR",
            required = true,
            description = "The directory with the pod's Kubernetes token, ca.crt and namespace.")
    private Path account = Path.of("");

    @Option(
            names = "--max-lost-percent",
            paramLabel = "N",
            defaultValue = "49",
            description =
                    "No pod moves if more than one node, and more than this share of the nodes, vanish at once (default: ${DEFAULT-VALUE}).")
    private int maxLostPercent;

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the process has started.")
    private Optional<Path> readyFile = Optional.empty();

    public CsiFailoverCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (maxLostPercent < 0 || maxLostPercent > 100) {
            throw new StorageException(
                    ErrorCode.INVALID, "--max-lost-percent must be from 0 to 100");
        }
        ServiceAccount pod = new ServiceAccount(account);
        ShareStore shares = new ShareStore(pod.server(System.getenv()), pod.namespace());
        try (MetadataClient metadata = session.lazyClient(ProcessRole.CSI_CONTROLLER)) {
            Failover failover = new Failover(metadata, shares, maxLostPercent);
            Thread task = Thread.ofPlatform().daemon().name("failover").start(failover::repeat);
            Daemon.serve("Kubernetes failover", readyFile, task::interrupt);
        }
    }
}
