package io.ashlar.dataplane.server;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a server's NVMe over TCP listener.
 *
 * @param listen the listen address; port 0 selects any free port
 * @param advertised the address to which hosts connect, if it differs from the listen address
 * @param discoveryPort a second port on the listen address, for hosts that expect discovery on a
 *     port of its own; 0 for none
 * @param secrets decides which hosts must authenticate
 */
public record NvmeConfig(
        HostPort listen, Optional<HostPort> advertised, int discoveryPort, HostSecrets secrets) {

    /** The port that is registered for NVMe over TCP. */
    public static final int PORT = 4420;

    /** The port on which hosts look for a discovery controller by default. */
    public static final int DISCOVERY_PORT = 8009;

    /** Checks the bounds. */
    public NvmeConfig {
        if (discoveryPort < 0 || discoveryPort > 65535) {
            throw new IllegalArgumentException(
                    "the NVMe discovery port must be 0 to 65535: " + discoveryPort);
        }
        if (advertised.filter(address -> address.port() == 0).isPresent()) {
            throw new IllegalArgumentException("the advertised NVMe port must not be 0");
        }
    }

    /** Configures a listener that advertises its listen address, and is open to all hosts. */
    public NvmeConfig(HostPort listen) {
        this(listen, Optional.empty(), defaultDiscoveryPort(listen), HostSecrets.NONE);
    }

    /** Returns 8009 for the standard port, and otherwise 0: such servers often share a machine. */
    public static int defaultDiscoveryPort(HostPort listen) {
        return listen.port() == PORT ? DISCOVERY_PORT : 0;
    }

    /** Returns the addresses to listen on, the one to advertise first. */
    List<InetSocketAddress> listeners() {
        return discoveryPort == 0 || discoveryPort == listen.port()
                ? List.of(listen.resolve())
                : List.of(listen.resolve(), new HostPort(listen.host(), discoveryPort).resolve());
    }

    /**
     * Returns the address advertised to hosts, given the port that was bound. A wildcard host is
     * replaced with the host advertised to other servers.
     */
    HostPort advertisedAt(int port, HostPort peer) {
        HostPort address = advertised.orElseGet(() -> new HostPort(listen.host(), port));
        return address.isWildcard() ? new HostPort(peer.host(), address.port()) : address;
    }
}
