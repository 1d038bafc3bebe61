package io.ashlar.dataplane.nbd;

import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Decides what a client may do with a volume. Thread-safe, answers at once. */
public interface AccessRules {

    /** No restriction. */
    AccessRules OPEN = (client, volume) -> Access.READ_WRITE;

    /** Calls {@code action} whenever other rules hold, if they can change. */
    default void onChange(Runnable action) {}

    /** Whose rules hold for an export: a snapshot's and a publication's are the volume's. */
    static String volume(String export) {
        return SnapshotName.of(export)
                .map(SnapshotName::volume)
                .or(() -> PublishedName.of(export).map(PublishedName::volume))
                .orElse(export);
    }

    /** What {@code client} may do with the volume of this name, which need not exist. */
    Access access(Client client, String volume);

    /**
     * A client as far as it is known.
     *
     * @param address where it comes from
     * @param certificate what it proved by TLS
     */
    record Client(SocketAddress address, Optional<X509Certificate> certificate) {}
}
