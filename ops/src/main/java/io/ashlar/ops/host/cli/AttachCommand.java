package io.ashlar.ops.host.cli;

import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.attach.OwnedDevice;
import io.ashlar.ops.cli.session.OnOff;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.daemon.ServiceManager;
import io.ashlar.ops.host.AttachReport;
import io.ashlar.ops.host.freeze.Freezable;
import io.ashlar.ops.host.freeze.FreezeScript;
import io.ashlar.ops.host.freeze.Freezer;
import io.ashlar.ops.host.relay.KeptDevices;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.tool.IfEnded;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(15);

    private final Session session;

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

    @Mixin private final ServerOption servers = new ServerOption();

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
            names = "--relay",
            paramLabel = "PATH",
            description =
                    "Lets the relay at this socket keep the device connected, and exits when it is attached.")
    private Optional<Path> relay = Optional.empty();

    public AttachCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        OwnedDevice.Options options = options();
        if (relay.isPresent()) {
            session.print(
                    new KeptDevices.Request(options, servers.options(session)).send(relay.get()));
            return;
        }
        NbdCluster cluster = servers.cluster(session);
        OwnedDevice owned = new OwnedDevice(cluster, options);
        // A supervisor may end this process directly after the detachment, before it has noticed
        // that.
        try (IfEnded _ = new IfEnded(() -> releaseIfDetached(owned))) {
            try (Attachment attachment = owned.attach();
                    Freezer freezer =
                            Freezer.start(
                                    cluster, FreezeScript.installed(Path.of(FreezeScript.HOOKS)))) {
                if (!owned.export().equals(volume)) {
                    Freezable.ofDevice(owned.export(), attachment.volumeId(), device)
                            .ifPresent(freezer::add);
                }
                session.print(AttachReport.of(options, attachment));
                ServiceManager.ready();
                attachment.keep(() -> true);
            } finally {
                releaseIfDetached(owned);
            }
        }
        session.print(new DoneReport("detached", device.toString()));
    }

    private OwnedDevice.Options options() {
        if (requireTls.equals(Optional.of(OnOff.ON)) && session.tlsDirectory().isEmpty()) {
            throw new StorageException(ErrorCode.INVALID, "--require-tls needs --tls DIR");
        }
        boolean prefersPlainText =
                requireTls.equals(Optional.of(OnOff.OFF))
                        && session.tlsDirectory().flatMap(MachineList::in).isEmpty();
        OwnedDevice.Options options =
                new OwnedDevice.Options(
                        volume, device, connections, timeout, deadTimeout, prefersPlainText);
        var _ = Arguments.checked(() -> options.wish(volume)); // before anything is taken
        return options;
    }

    /**
     * A failure is only a warning, because a supervisor would attach the volume again after an
     * error.
     */
    private void releaseIfDetached(OwnedDevice owned) {
        try {
            CompletableFuture.runAsync(
                            owned::releaseIfDetached, Thread.ofPlatform().daemon()::start)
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
}
