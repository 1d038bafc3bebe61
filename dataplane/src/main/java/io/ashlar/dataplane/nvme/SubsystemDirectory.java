package io.ashlar.dataplane.nvme;

import io.ashlar.common.id.PublicationNqn;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The volumes and snapshots that are published to NVMe hosts. Thread-safe; replies arrive on any
 * thread.
 */
public interface SubsystemDirectory {

    /**
     * A server through which a host should connect to a subsystem.
     *
     * @param address a resolved address, because hosts accept no names
     * @param slot the server's slot, 0 to 510
     * @param thisMachine whether the server is known to run on the machine that lists it
     * @param process identifies the server's process; empty while the server is down
     */
    record Port(
            PublicationNqn subsystem,
            InetSocketAddress address,
            int slot,
            boolean thisMachine,
            OptionalLong process) {

        /**
         * Returns the port as a host on a connection can use it. A loopback address would send a
         * remote host to itself, so it is replaced with the address that the host has reached, or
         * the port is omitted.
         */
        Optional<Port> seenFrom(InetAddress host, InetAddress reached) {
            InetAddress listed = address.getAddress();
            if (host.isLoopbackAddress()
                    || !(listed.isLoopbackAddress() || listed.isAnyLocalAddress())) {
                return Optional.of(this);
            }
            InetSocketAddress instead = new InetSocketAddress(reached, address.getPort());
            return thisMachine && !reached.isLoopbackAddress()
                    ? Optional.of(new Port(subsystem, instead, slot, thisMachine, process))
                    : Optional.empty();
        }
    }

    /**
     * An attached volume or snapshot.
     *
     * @param blockBytes the logical block size, 512 or 4096
     * @param slot this server's slot, 0 to 510, which selects its range of controller ids
     * @param requiresAuthentication whether the publication does. If it starts to, the attachment
     *     is lost
     */
    record Namespace(
            AttachedVolume volume,
            UUID uuid,
            int blockBytes,
            int slot,
            boolean requiresAuthentication) {}

    /** Lists the ports of every subsystem that is published to a host, best port first. */
    void discover(String hostNqn, Reply<List<Port>> reply);

    /**
     * Attaches a subsystem for a host. Fails with {@code NOT_FOUND} if it does not exist, and with
     * {@code FENCED} if it is not published to the host under this NQN. Both make a host give up
     * the path, so they must rest on current metadata. Any other code means that the host should
     * try again. The attachment is lost when its publication ends.
     */
    void attach(PublicationNqn subsystem, String hostNqn, Reply<Namespace> reply);

    /** Notes that a host has failed to authenticate, or has no right to a subsystem. */
    default void denied(String hostNqn, InetAddress source, String subsystemNqn) {}
}
