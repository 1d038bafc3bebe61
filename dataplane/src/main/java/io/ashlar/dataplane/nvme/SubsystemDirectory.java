package io.ashlar.dataplane.nvme;

import io.ashlar.common.id.PublicationNqn;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import java.net.InetSocketAddress;
import java.util.List;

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
     */
    record Port(PublicationNqn subsystem, InetSocketAddress address, int slot) {}

    /**
     * An attached volume or snapshot.
     *
     * @param blockBytes the logical block size, 512 or 4096
     * @param slot this server's slot, 0 to 510, which selects its range of controller ids
     */
    record Namespace(AttachedVolume volume, int blockBytes, int slot) {}

    /** Lists the ports of every subsystem that is published to a host, best port first. */
    void discover(String hostNqn, Reply<List<Port>> reply);

    /**
     * Attaches a subsystem for a host. Fails with {@code NOT_FOUND} if it does not exist, and with
     * {@code FENCED} if it is not published to the host under this NQN. Both make a host give up
     * the path, so they must rest on current metadata. Any other code means that the host should
     * try again. The attachment is lost when its publication ends.
     */
    void attach(PublicationNqn subsystem, String hostNqn, Reply<Namespace> reply);
}
