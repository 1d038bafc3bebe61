package io.ashlar.ops.process;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.nbd.AccessList;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A storage server with TLS and the volume {@code db}, in this process. */
public final class TlsServer implements AutoCloseable {

    /** What the server's {@code client-ca.pem} holds. */
    public enum ClientAuthority {
        NONE,
        SEPARATE,
        SAME
    }

    private final Certificates certificates;
    private final MemoryCluster cluster = new MemoryCluster(System::currentTimeMillis);
    private final Metrics metrics = new Metrics();
    private final StorageServer server;
    private final Path client;

    public TlsServer(Path root, TlsMode mode, ClientAuthority authority, String... rules)
            throws IOException {
        Program.require("openssl", "openssl");
        certificates = Certificates.make(root);
        client = certificates.client("client");
        Path own = certificates.daemons();
        for (String name : List.of("cert.pem", "key.pem")) {
            Files.copy(client.resolve("client-" + name), client.resolve(name));
            Files.copy(own.resolve(name), own.resolve("client-" + name));
        }
        Files.copy(own.resolve("ca.pem"), client.resolve("ca.pem"));
        Files.copy(own.resolve("ca.pem"), own.resolve("ca-cert.pem"));
        if (authority != ClientAuthority.SEPARATE) {
            Files.delete(own.resolve("client-ca.pem"));
        }
        if (authority == ClientAuthority.SAME) {
            Files.copy(own.resolve("ca.pem"), own.resolve("client-ca.pem"));
        }
        server =
                start(
                        root,
                        new Security(
                                Optional.of(member()),
                                mode,
                                AccessList.of(
                                        new TextFile(Path.of("access rules"), List.of(rules)),
                                        false),
                                MasterKeys.NONE,
                                Optional.empty()),
                        cluster,
                        metrics);
        cluster.create("db", 8 << 20, 1);
    }

    /** Starts a server that has no volume yet. */
    public static StorageServer start(
            Path root, Security security, MemoryCluster cluster, Metrics metrics) {
        HostPort any = new HostPort("127.0.0.1", 0);
        return StorageServer.start(
                new ServerConfig(
                        new ServerId("s1"),
                        "zone",
                        root.resolve("s1"),
                        List.of(new DeviceConfig(root.resolve("disk"), new ByteSize(256L << 20))),
                        any,
                        any,
                        List.of(),
                        Optional.empty(),
                        1,
                        Timing.DEFAULT,
                        ServerConfig.DEFAULT_RESYNC,
                        ServerConfig.Scrub.AUTOMATIC,
                        security,
                        64L << 20,
                        ServerConfig.Advertised.NOTHING,
                        /* directWrites= */ true,
                        /* inlineIo= */ true,
                        ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY,
                        Optional.empty()),
                cluster,
                metrics,
                0);
    }

    public static void requireQemu() {
        Program.require("qemu-img", "qemu-utils");
    }

    /** Waits until the server has reported its settings and its free space. */
    public void awaitReport() {
        Await.until(
                "the server has reported",
                Duration.ofMinutes(1),
                () -> cluster.servers().reports().values(),
                reports -> reports.stream().anyMatch(report -> !report.devices().isEmpty()));
    }

    public MemoryCluster cluster() {
        return cluster;
    }

    public HostPort address() {
        return server.nbdAddress();
    }

    /** A certificate of the cluster's authority, for the name "daemon". */
    public TlsFiles member() {
        return TlsFiles.in(certificates.daemons());
    }

    /** A certificate of the separate client authority, for the name "client". */
    public TlsFiles client() {
        return TlsFiles.in(client);
    }

    /** Returns whether libnbd, with these files, may read and write the volume. */
    public Access accessOfLibnbd(TlsFiles files) throws IOException, InterruptedException {
        return accessOfLibnbd(address(), files.directory());
    }

    public static Access accessOfLibnbd(HostPort server, Path certificates)
            throws IOException, InterruptedException {
        Program.require("nbdinfo", "libnbd-bin");
        String uri = "nbds://" + server + "/db?tls-certificates=" + certificates;
        return switch (new ProcessBuilder("nbdinfo", "--can", "write", uri).start().waitFor()) {
            case 0 -> Access.READ_WRITE;
            case 2 -> Access.READ_ONLY;
            default -> Access.NONE;
        };
    }

    @Override
    public void close() {
        server.close();
        metrics.close();
    }
}
