package io.ashlar.ops.backup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.NbdLimits;
import io.ashlar.dataplane.nbd.NbdListener;
import io.ashlar.dataplane.nbd.NbdServer;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.FrameCache;
import io.ashlar.ops.cluster.Heartbeats;
import io.ashlar.ops.source.ImageExport;
import io.ashlar.ops.source.SourceImage;
import io.ashlar.ops.tool.IfEnded;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Serves one backup as a read-only NBD export, and holds it meanwhile. */
public record BackupServer(
        Backups backups, Backup backup, boolean skipUnreadable, Consumer<String> warnings) {

    /**
     * Listens on TCP or else on the socket, until the process ends or the thread is interrupted.
     */
    public void run(Optional<HostPort> tcp, Path socket, Consumer<BackupServerReport> ready) {
        Path path = socket.toAbsolutePath().normalize();
        backups.record(
                "backup.serve",
                backup.fullName(),
                "listen=" + tcp.map(HostPort::toString).orElse(path.toString()));
        BackupHold hold =
                backups.hold(
                        backup, UUID.randomUUID(), "an NBD export (" + Heartbeats.owner() + ")");
        hold.warning().ifPresent(warnings);
        EventLoopGroup loops = Transport.best().plainLoops(1);
        try (SourceImage image =
                        backups.image(
                                backup,
                                new FrameCache(),
                                skipUnreadable ? Optional.of(_ -> {}) : Optional.empty());
                Metrics metrics = new Metrics();
                NbdServer server =
                        new NbdServer(
                                loops,
                                new ImageExport(backup.volume(), image, loops.next(), warnings),
                                AccessRules.OPEN,
                                Optional.empty(),
                                NbdLimits.standard(),
                                metrics);
                IfEnded _ = new IfEnded(() -> stop(server, hold))) {
            server.start(
                    List.of(
                            new NbdListener(
                                    tcp.<SocketAddress>map(HostPort::resolve)
                                            .orElseGet(() -> UnixDomainSocketAddress.of(path)),
                                    TlsMode.OFF)));
            String uri =
                    tcp.map(address -> tcpUri(address, server)).orElseGet(() -> socketUri(path));
            ready.accept(new BackupServerReport(backup.fullName(), uri, backup.size()));
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            hold.release();
        }
    }

    private static void stop(NbdServer server, BackupHold hold) {
        server.close();
        hold.release();
    }

    private String tcpUri(HostPort wanted, NbdServer server) {
        int port = ((InetSocketAddress) server.addresses().getFirst()).getPort();
        return "nbd://%s/%s".formatted(new HostPort(wanted.host(), port), backup.volume());
    }

    private String socketUri(Path socket) {
        String encoded =
                URLEncoder.encode(socket.toString(), StandardCharsets.UTF_8)
                        .replace("%2F", "/")
                        .replace("+", "%20");
        return "nbd+unix:///%s?socket=%s".formatted(backup.volume(), encoded);
    }
}
