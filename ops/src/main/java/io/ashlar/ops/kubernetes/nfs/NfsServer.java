package io.ashlar.ops.kubernetes.nfs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process in the pod of a share. It runs Ganesha, applies each change of the clients, and tells
 * every connection to its status port which version of the share Ganesha enforces.
 */
public final class NfsServer {

    public static final int PORT = 2049;

    /** It opens when Ganesha serves. */
    public static final int STATUS_PORT = 2050;

    /** The path that clients mount. */
    public static final String PATH = "/share";

    /** The key of the Service's address in a publish context. */
    public static final String ADDRESS = "nfsAddress";

    private static final Logger LOG = LoggerFactory.getLogger(NfsServer.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration EPOCH = Duration.ofSeconds(1);
    private static final int STATUS_TIMEOUT_MILLIS = 2000;

    private final ShareLayout layout;
    private final Path shareFile;
    private volatile long enforced;

    /**
     * Creates the server of a volume.
     *
     * @param root the volume's mounted file system
     * @param shareFile the {@link Share}
     */
    public NfsServer(Path root, Path shareFile) {
        this.layout = new ShareLayout(root.toAbsolutePath());
        this.shareFile = shareFile;
    }

    /** Serves until the process is terminated, or fails. */
    public void run() {
        try {
            serve();
        } catch (IOException e) {
            throw StorageException.io(
                    "cannot serve %s as %s describes".formatted(layout.root(), shareFile), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve() throws IOException, InterruptedException {
        Share share = read();
        layout.create();
        Path config = Files.createTempFile("ganesha", ".conf").toAbsolutePath();
        try (ServerSocket status = new ServerSocket()) {
            while (true) {
                share = runGanesha(share, config, status);
                Thread.sleep(EPOCH); // clients notice a restart by its time
            }
        }
    }

    /**
     * Returns the share with which Ganesha has to start again. It would go on renewing the lease of
     * a removed client whose kernel still runs, which cannot even release its locks.
     */
    private Share runGanesha(Share first, Path config, ServerSocket status)
            throws IOException, InterruptedException {
        boolean version4 = Ganesha.isVersion4();
        Path recovery = RecoveryRecords.prepare(layout, first, /* needsMarkers= */ !version4);
        layout.spares().refill();
        Files.writeString(config, GaneshaConfig.of(first, layout.export(), recovery, version4));
        try (Ganesha ganesha = new Ganesha(config, layout);
                IfEnded _ = new IfEnded(ganesha::close)) {
            ganesha.awaitStart();
            Share share = enforce(first);
            if (!status.isBound()) {
                status.bind(new InetSocketAddress(STATUS_PORT));
                Thread.ofPlatform().daemon().name("status").start(() -> answer(status));
            }
            while (true) {
                ganesha.keepRunning(POLL_INTERVAL);
                layout.spares().refill();
                Share next = read();
                if (next.version() > share.version()) {
                    Files.writeString(
                            config, GaneshaConfig.of(next, layout.export(), recovery, version4));
                    ganesha.reload();
                    if (RecoveryRecords.hasRemovedClient(recovery, share, next)) {
                        LOG.warn("a removed client may hold locks; restarting Ganesha");
                        return next;
                    }
                    share = enforce(next);
                }
            }
        }
    }

    private Share read() throws IOException {
        try {
            return Share.parse(Files.readString(shareFile));
        } catch (NoSuchFileException _) { // the kubelet has just replaced the file's directory
            return Share.parse(Files.readString(shareFile));
        }
    }

    private Share enforce(Share share) {
        enforced = share.version();
        LOG.info("volume '{}' is shared with {}", share.volume(), share.clients().keySet());
        return share;
    }

    private void answer(ServerSocket status) {
        while (!status.isClosed()) {
            try (Socket caller = status.accept()) {
                caller.getOutputStream().write((enforced + "\n").getBytes(UTF_8));
            } catch (IOException e) {
                LOG.debug("a status request has failed", e);
            }
        }
    }

    /**
     * Asks the server at an IP address for the version that it enforces; 0 if it does not answer.
     */
    public static long enforcedVersion(String address) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.ofLiteral(address), STATUS_PORT),
                    STATUS_TIMEOUT_MILLIS);
            socket.setSoTimeout(STATUS_TIMEOUT_MILLIS);
            return Long.parseLong(
                    new String(socket.getInputStream().readNBytes(20), UTF_8).strip());
        } catch (IOException | NumberFormatException _) {
            return 0;
        }
    }
}
