package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.nbd.protocol.TlsMode;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;

/**
 * An address on which the NBD server listens.
 *
 * @param address an {@link InetSocketAddress} or a {@link UnixDomainSocketAddress}
 * @param tls the TLS policy on this address
 */
public record NbdListener(SocketAddress address, TlsMode tls) {

    /** Checks the kind of address. */
    public NbdListener {
        if (!(address instanceof InetSocketAddress || address instanceof UnixDomainSocketAddress)) {
            throw new IllegalArgumentException("neither TCP nor unix: " + address);
        }
    }
}
