package io.ashlar.ops.host.cli;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.PublishedName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.attach.Ownership;
import io.ashlar.ops.cli.session.OnOff;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.daemon.ServiceManager;
import io.ashlar.ops.host.AttachReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ashlar attach}: attaches a volume as a Linux block device, and keeps running to replace
 * failed connections until the device is detached.
 */
@Command(
        name = "attach",
        description =
                "Attaches a volume as a block device, and keeps it connected until "
                        + "'detach'. Needs root and the Linux nbd module.")
public final class AttachCommand implements Runnable {

    private record Grant(Ownership ownership, String export) {}

    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(15);

    private final Session session;

    /** Guarded by this object, so that a shutdown waits for a pending attachment. */
    private Optional<Grant> grant = Optional.empty();

    @Parameters(paramLabel = "VOLUME")
    private String volume = "";

    @Option(
            names = "--device",
            required = true,
            paramLabel = "/dev/nbdN",
            description =
                    "The block device. If the volume is already attached there, this "
                            + "process takes over the attachment.")
    private NbdDevice device = new NbdDevice(0);

    @Option(
            names = "--server",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "The NBD addresses to try, in order (default: all live servers).")
    private List<HostPort> servers = new ArrayList<>();

    @Option(
            names = "--connections",
            defaultValue = "1",
            paramLabel = "N",
            description =
                    "The number of connections to the server, 1 to 16 (default: "
                            + "${DEFAULT-VALUE}).")
    private int connections;

    @Option(
            names = "--timeout",
            defaultValue = "5",
            paramLabel = "DURATION",
            description =
                    "The time after which an unanswered request is resent on another "
                            + "connection; at least 5s (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--dead-timeout",
            defaultValue = "300",
            paramLabel = "DURATION",
            description =
                    "How long the device waits for a server before it fails requests "
                            + "(default: ${DEFAULT-VALUE}).")
    private Duration deadTimeout = Duration.ZERO;

    @Option(
            names = "--require-tls",
            paramLabel = "on|off",
            description =
                    "With off, uses plain text if the server allows it, except on a machine of the built-in certificate authority (default: on with --tls).")
    private Optional<OnOff> requireTls = Optional.empty();

    @Option(
            names = "--shared",
            description =
                    "Lets other machines attach the volume with --shared too, as a cluster file system needs.")
    private boolean shared;

    public AttachCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Attachment.Wish _ = request(volume); // refuses invalid options before anything is taken

        Opener opener = Ownership.openerOf("nbd" + device.index());
        // systemd ends this process directly after the detachment, before it may have noticed that.
        try (IfEnded _ = new IfEnded(this::releaseIfDetached)) {
            try (Attachment attachment = attach(opener)) {
                session.print(
                        new AttachReport(
                                volume,
                                device.toString(),
                                attachment.server().toString(),
                                attachment.bytes(),
                                connections,
                                attachment.takenOver()));
                ServiceManager.ready();
                attachment.keep(() -> true);
            } finally {
                releaseIfDetached();
            }
        }
        session.print(new DoneReport("detached", device.toString()));
    }

    /** The lock keeps two commands for one device from replacing each other's grant. */
    private synchronized Attachment attach(Opener opener) {

        Path file = Path.of("/run/ashlar-nbd" + device.index() + ".lock");
        try (FileChannel lock =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            NbdConnector connector = connector(opener);
            return Attachment.make(connector, request(export(connector, opener)), this::addresses);
        } catch (IOException e) {
            throw StorageException.io("this command needs root, and cannot lock " + file, e);
        }
    }

    /**
     * Only a free device takes the volume. Any other would fence itself, or return after it was
     * fenced.
     */
    private String export(NbdConnector connector, Opener opener) {
        Ownership ownership = new Ownership(connector, this::addresses, opener);
        String export =
                Attachment.isFree(device)
                        ? ownership.take(volume, shared)
                        : Attachment.exportOf(device, volume).orElse(volume);
        grant = Optional.of(new Grant(ownership, export)).filter(_ -> !export.equals(volume));
        return export;
    }

    /**
     * A failure is only a warning, because systemd would attach the volume again after an error.
     */
    private synchronized void releaseIfDetached() {
        if (grant.isEmpty() || uses(grant.get().export)) {
            return;
        }
        Grant ended = grant.get();
        grant = Optional.empty();
        try {
            CompletableFuture.runAsync(
                            () -> ended.ownership.release(ended.export),
                            Thread.ofPlatform().daemon()::start)
                    .orTimeout(RELEASE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            session.warnings()
                    .accept(
                            "this machine may still own volume '%s' (%s): run 'ashlar release %1$s' before another one attaches it"
                                    .formatted(
                                            volume,
                                            Reason.of(Objects.requireNonNull(e.getCause()))));
        }
    }

    private boolean uses(String export) {
        return device.identity().isPresent()
                ? Attachment.exportOf(device, volume).equals(Optional.of(export))
                : !Attachment.isFree(device);
    }

    private NbdConnector connector(Opener opener) {
        if (requireTls.equals(Optional.of(OnOff.ON)) && session.tlsDirectory().isEmpty()) {
            throw new StorageException(ErrorCode.INVALID, "--require-tls needs --tls DIR");
        }
        boolean plain =
                requireTls.equals(Optional.of(OnOff.OFF))
                        && session.tlsDirectory().flatMap(MachineList::in).isEmpty()
                        && isServedInPlainText(opener);
        return plain ? NbdConnector.PLAIN : new NbdConnector(session::tls);
    }

    private boolean isServedInPlainText(Opener opener) {
        try {
            var _ = NbdConnector.PLAIN.probe(addresses(), export(NbdConnector.PLAIN, opener));
            return true;
        } catch (StorageException e) {
            return false; // the attachment reports why, unless TLS is what was missing
        }
    }

    private Attachment.Wish request(String export) {
        return Arguments.checked(() ->
                new Attachment.Wish(
                        export,
                        device,
                        connections,
                        timeout,
                        deadTimeout,
                        /* readOnly= */ false,
                        /* owner= */ !export.equals(volume)));
    }

    private List<HostPort> addresses() {
        return servers.isEmpty() ? servers(session, volume) : servers;
    }

    /**
     * Returns the servers to try. A host cannot ask the metadata group, and uses the list that its
     * agent maintains. So does a member while the group is down.
     */
    static List<HostPort> servers(Session session, String export) {
        Optional<ClusterAddresses> known =
                session.tlsDirectory()
                        .map(ClusterAddresses::in)
                        .filter(all -> !all.nbd().isEmpty());
        if (known.isPresent() && known.get().metadata().isEmpty()) {
            return spread(known.get().nbd(), export);
        }
        // The attachment lasts for months, so it keeps no connection to the group.
        try (MetadataClient metadata = session.connect()) {
            return bestFirst(
                    metadata, PublishedName.of(export).map(PublishedName::volume).orElse(export));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE || known.isEmpty()) {
                throw e;
            }
            return spread(known.get().nbd(), export);
        }
    }

    /** Rotates the list, so that its first server does not get the clients of all volumes. */
    private static List<HostPort> spread(List<HostPort> servers, String export) {
        List<HostPort> rotated = new ArrayList<>(servers);
        Collections.rotate(rotated, export.hashCode());
        return rotated;
    }

    private static List<HostPort> bestFirst(MetadataClient metadata, String volume) {
        return Addresses.of(
                metadata.ask(
                                new Query.ShowVolume(
                                        volume, /* retained= */ false, /* former= */ true),
                                Answer.Volume.class)
                        .view(),
                metadata.listServers().servers());
    }
}
