package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.psk.TlsKey;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.load.BlockClient;
import io.ashlar.ops.load.NvmeBlockClient;
import io.ashlar.ops.nvmeclient.CommandException;
import io.ashlar.ops.nvmeclient.DiscoveryEntry;
import io.ashlar.ops.nvmeclient.HostOptions;
import io.ashlar.ops.nvmeclient.Initiator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * A program that writes one block through NVMe and reads it back, for a test in another network.
 */
final class NvmeWrite {

    private NvmeWrite() {}

    /**
     * Takes a server's address, a host's key file, and the text to write. Without the key, the host
     * must be refused.
     */
    public static void main(String[] arguments) {
        HostPort server = HostPort.parse(arguments[0]);
        OptionsFile keys = OptionsFile.read(Path.of(arguments[1]));
        HostOptions host =
                HostOptions.of(keys.value("host-nqn").orElseThrow())
                        .withKeepAlive(Duration.ofMinutes(1));
        try (Initiator secure =
                        new Initiator(
                                host.withTls(TlsKey.parse(keys.value("tls-key").orElseThrow())));
                Initiator plain = new Initiator(host)) {
            String subsystem = DiscoveryEntry.discover(secure, server).getLast().subsystem();
            assertThrows(CommandException.class, () -> plain.connect(server, subsystem));
            assertThrows(CommandException.class, () -> DiscoveryEntry.discover(plain, server));
            assertThrows(
                    CommandException.class,
                    () -> DiscoveryEntry.discover(plain, new HostPort(server.host(), 8009)));

            BlockClient disk =
                    new NvmeBlockClient(secure.loop(), secure.connect(server, subsystem));
            byte[] written = Arrays.copyOf(arguments[2].getBytes(UTF_8), 4096);
            byte[] read = new byte[written.length];
            disk.write(0, written).join();
            disk.read(0, read).join();
            assertArrayEquals(written, read);
        }
    }
}
