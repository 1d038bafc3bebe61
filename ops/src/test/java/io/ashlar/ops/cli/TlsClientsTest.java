package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.file.PrivateFiles;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NbdSecurity;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.ops.health.doctor.AccessCheck;
import io.ashlar.ops.process.TlsServer;
import io.ashlar.ops.process.TlsServer.ClientAuthority;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that use or print NBD addresses against a server with TLS. */
@Timeout(180)
class TlsClientsTest extends CommandRunner {

    @TempDir private Path root;

    private TlsServer start(TlsMode mode, String... rules) throws IOException {
        TlsServer server = new TlsServer(root, mode, ClientAuthority.SEPARATE, rules);
        server.awaitReport();
        connectTo(server.cluster());
        environment.put("ASHLAR_TLS", server.member().toString());
        return server;
    }

    @Test
    void importsAndExportsOnAServerThatAdmitsNoOtherClient() throws IOException {
        TlsServer.requireQemu();
        byte[] data = new byte[8 << 20];
        new Random(1).nextBytes(data);
        Path image = Files.write(root.resolve("in.raw"), data);
        try (TlsServer server = start(TlsMode.MUTUAL)) {
            succeeds("volume import db " + image + " --format raw");
            succeeds("volume export db " + root.resolve("out.raw"));
            assertEquals(-1, Files.mismatch(image, root.resolve("out.raw")));
            assertFalse(PrivateFiles.isOpen(root.resolve("out.raw")));
            fails("qemu-img", "volume export db --format unknown " + root.resolve("failed"));
            assertFalse(Files.exists(root.resolve("failed")));
            assertFalse(ashlar(0, "snapshot list db").contains("export-"), out);

            succeeds("snapshot create db@kept");
            succeeds("volume publish db --node vm");
            for (String source : List.of("db", "db@kept")) {
                succeeds("volume export " + source + " " + root.resolve(source));
                assertEquals(-1, Files.mismatch(image, root.resolve(source)));
            }
            succeeds("volume unpublish db");

            String uri = "nbds://" + server.address();
            succeeds("volume show db", uri + "/db");
            succeeds("volume create new --size 1MiB --mirrors 1", uri + "/new");
            succeeds("volume publish new --node vm", uri + "/new:1");
            assertEquals(List.of(), AccessCheck.of(server.cluster().servers(), true));
        }
    }

    @Test
    void aLiveImportRefusesAnExportThatHoldsAnImageFile() throws IOException {
        TlsServer.requireQemu();
        Path image = root.resolve("vm.qcow2");
        new Tool("qemu-img", "qemu-utils").run("create", "-f", "qcow2", image.toString(), "1G");
        try (TlsServer server = start(TlsMode.OPTIONAL, "anonymous * ro", "daemon * rw")) {
            succeeds("volume import db " + image + " --format raw");
            String live = "volume import vm nbd://" + server.address() + "/db --live --mirrors 1";
            fails("qemu-nbd --format=qcow2", live);
            fails("runner", live + " --format raw");
        }
    }

    @Test
    void doctorOnAHostChecksTheServersWithoutTheMetadataGroup() throws IOException {
        try (TlsServer server = start(TlsMode.MUTUAL);
                Socket closed = reservePort()) {
            String down = "127.0.0.1:" + closed.getLocalPort();
            Path tls = server.client().directory();
            Files.writeString(
                    tls.resolve("addresses"), "nbd = " + server.address() + "," + down + "\n");
            environment.clear();

            assertContains(ashlar(1, "doctor --tls " + tls), down + " is unreachable");
            assertFalse(out.contains(server.address().toString()), out);
        }
    }

    @Test
    void anOpenServerGetsAWarningButHasNoProblem() throws IOException {
        try (TlsServer server = start(TlsMode.OPTIONAL, "anonymous * ro")) {
            succeeds("volume show db", "nbd://" + server.address());
            assertContains(
                    AccessCheck.of(server.cluster().servers(), true).getFirst().message(),
                    "server s1",
                    "--nbd-tls mutual");
            assertEquals(List.of(), server.cluster().servers().problems());

            succeeds("config init --peers a --address a --to " + root);
            assertContains(Files.readString(root.resolve("server.conf")), "nbd-tls = mutual");
        }
    }

    @Test
    void theSchemeOfAnAddressWaitsForTheFirstReport() {
        MemoryCluster cluster = new MemoryCluster(() -> 1);
        cluster.register(1, "s1", "zone", MemoryCluster.device(1, "/disk", 1L << 40));
        ServerLoad load = ServerLoad.NONE.withNbd(new NbdSecurity(true, false));
        cluster.on(Query.ListServers.class)
                .after((_, _) -> cluster.heartbeat(1, MemoryCluster.CURRENT.withLoad(load)));
        connectTo(cluster);

        succeeds("volume create db --size 1MiB --mirrors 1", "nbds://");
    }

    @Test
    void aCommandWithACertificateNeverUsesPlainText() throws IOException {
        try (TlsServer server = start(TlsMode.OFF, "anonymous * rw")) {
            Path image = Files.write(root.resolve("image"), new byte[4096]);

            fails("does not offer TLS", "volume import db " + image);
            fails("does not offer TLS", "bench db");
            fails("does not offer TLS", "mount db /nonexistent --server " + server.address());
        }
    }
}
