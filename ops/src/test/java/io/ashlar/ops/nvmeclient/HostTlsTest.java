package io.ashlar.ops.nvmeclient;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.psk.TlsKey;
import io.ashlar.dataplane.front.ClientResources;
import io.ashlar.dataplane.front.VolumeLoads;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.nbd.NbdLimits;
import io.ashlar.dataplane.nvme.NvmeServer;
import io.ashlar.dataplane.nvme.SubsystemDirectory;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.nvme.auth.SecretsFile;
import io.ashlar.dataplane.nvme.auth.TlsPolicy;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.VolumeActivity;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the initiator's key file, and its handshake with a target that has no volumes. */
class HostTlsTest {

    private static final String HOST = "nqn.2026-01.com.example:db-1";

    private static final class NoVolumes implements SubsystemDirectory {
        @Override
        public void discover(String hostNqn, Reply<List<Port>> reply) {
            reply.done(List.of());
        }

        @Override
        public void attach(
                PublicationNqn subsystem,
                String hostNqn,
                Reply<SubsystemDirectory.Namespace> reply) {
            reply.failed(ErrorCode.NOT_FOUND, "there is no volume");
        }
    }

    private final TlsKey key = TlsKey.generate();
    private final Path file;

    HostTlsTest(@TempDir Path folder) throws IOException {
        file = Files.createTempFile(folder, "key", ""); // readable only by its owner
    }

    @Test
    void readsTheOnlyKeyOfAFile() throws IOException {
        for (String form : List.of("KEY", HOST + " KEY # db", "# KEY\r\ntls-key = 'KEY'\r\n")) {
            Files.writeString(file, form.replace("KEY", key.text()), UTF_16);
            assertEquals(key, TlsKeyFile.read(file), form);
        }
        for (String form : List.of("", "KEY\nKEY", "KEYx")) {
            Files.writeString(file, form.replace("KEY", key.text()));
            Exception error = assertThrows(StorageException.class, () -> TlsKeyFile.read(file));
            assertFalse(error.toString().contains(key.text()));
        }
    }

    @Test
    void connectsWithTheRightKeyAndExplainsAWrongOne() throws IOException {
        Files.writeString(file, HOST + " " + key.text());
        HostSecrets secrets =
                new HostSecrets(List.of(SecretsFile.open(file)), false, TlsPolicy.REQUIRED);
        Metrics metrics = new Metrics();
        ClientResources resources =
                new ClientResources(
                        NbdLimits.standard().inFlight(),
                        VolumeLoads.standard(new VolumeActivity()),
                        metrics);
        EventLoopGroup loops = Transport.best().loops(1);
        try (NvmeServer target =
                        new NvmeServer(loops, new NoVolumes(), secrets, resources, metrics);
                Initiator right = new Initiator(HostOptions.of(HOST).withTls(key));
                Initiator wrong = new Initiator(HostOptions.of(HOST).withTls(TlsKey.generate()))) {
            target.start(List.of(new HostPort("127.0.0.1", 0).resolve()));
            HostPort address = new HostPort("127.0.0.1", target.addresses().getFirst().getPort());

            assertEquals(List.of(), DiscoveryEntry.discover(right, address));
            Exception error =
                    assertThrows(
                            StorageException.class, () -> DiscoveryEntry.discover(wrong, address));
            assertTrue(error.toString().contains("has this host's key"), error::toString);
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
