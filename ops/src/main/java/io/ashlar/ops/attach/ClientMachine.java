package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.metadata.model.ServerRow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies a client's machine, and recognizes the servers that run on it. It resolves no names,
 * so that a slow DNS server cannot delay an attach. A wrong result costs only a network hop.
 *
 * @param name the machine's host name or Kubernetes node name; empty if unknown
 * @param addresses the addresses of its network interfaces; empty if unknown
 */
public record ClientMachine(String name, Set<InetAddress> addresses) {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMachine.class);

    private static final Path MACHINE_ID = Path.of("/etc/machine-id");
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Returns a machine of which only the name is known. */
    public static ClientMachine named(String name) {
        return new ClientMachine(name, Set.of());
    }

    /** Returns the machine that this process runs on. */
    public static ClientMachine local() {
        return new ClientMachine(hostName(), interfaceAddresses());
    }

    /** Returns the id of this boot of this machine. */
    public static UUID boot() {
        try {
            return UUID.fromString(Files.readString(BOOT_ID).strip());
        } catch (IOException e) {
            throw StorageException.io("cannot identify this machine", e);
        }
    }

    /**
     * Returns the opener for a device or a process of this machine. The machine's id includes its
     * host name, because clones of one image often share {@code /etc/machine-id}. Without that
     * file, the machine is not recognized after a reboot.
     */
    public static Opener opener(String device, String guest) {
        try {
            String host = hostName();
            UUID boot = boot();
            String id = Files.exists(MACHINE_ID) ? Files.readString(MACHINE_ID).strip() : "";
            // The id is confidential, so only a hash of it leaves the machine.
            byte[] machine =
                    String.join(
                                    " ",
                                    "ashlar",
                                    host,
                                    id.matches("\\p{XDigit}{32}") ? id : boot.toString())
                            .getBytes(StandardCharsets.UTF_8);
            return new Opener(
                    host, UUID.nameUUIDFromBytes(machine), boot, device, UUID.randomUUID(), guest);
        } catch (IOException e) {
            throw StorageException.io("cannot identify this machine", e);
        }
    }

    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            LOG.debug("cannot read the host name", e);
            return "";
        }
    }

    private static Set<InetAddress> interfaceAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .collect(Collectors.toSet());
        } catch (SocketException e) {
            LOG.debug("cannot list the network interfaces", e);
            return Set.of();
        }
    }

    /**
     * Whether the server has this machine's name, or advertises its name or one of its addresses to
     * clients.
     */
    public boolean runs(ServerRow server) {
        HostPort nbd = server.nbdAddress();
        return server.runsOn(name)
                || (nbd.isLiteral() && addresses.contains(InetAddress.ofLiteral(nbd.host())));
    }
}
