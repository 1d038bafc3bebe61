package io.ashlar.dataplane.nbd;

import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Decides what a client may do with a volume. Thread-safe and non-blocking. */
public interface AccessRules {

    /** No restriction. */
    AccessRules OPEN = (client, volume) -> Access.READ_WRITE;

    /** Calls {@code action} whenever the rules are reloaded. */
    default void onChange(Runnable action) {}

    /**
     * Returns the volume whose rules apply to an export name, which may name a snapshot or
     * publication.
     */
    static String volume(String export) {
        return SnapshotName.of(export)
                .map(SnapshotName::volume)
                .or(() -> PublishedName.of(export).map(PublishedName::volume))
                .orElse(export);
    }

    /** Returns the access of {@code client} to the named volume, which need not exist. */
    Access access(Client client, String volume);

    /**
     * The known identity of a client.
     *
     * @param address its remote address
     * @param certificate its verified TLS certificate, if any
     */
    record Client(SocketAddress address, Optional<X509Certificate> certificate) {}
}
