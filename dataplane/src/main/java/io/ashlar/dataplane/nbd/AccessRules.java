package io.ashlar.dataplane.nbd;

import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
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
                .orElseGet(() -> PublishedName.volumeOf(export));
    }

    /** Returns how a client is listed: by its address, or as {@code local} on a Unix socket. */
    static String host(SocketAddress client) {
        return client instanceof InetSocketAddress remote ? remote.getHostString() : "local";
    }

    /** Returns the access of {@code client} to the named volume, which need not exist. */
    Access access(Client client, String volume);

    /**
     * Returns the access to all volumes of a client with a certificate of the cluster's authority.
     */
    default Access memberAccess(Client member) {
        return Access.READ_WRITE;
    }

    /**
     * Returns the rules for a connection on which the client has presented a certificate.
     *
     * @param chain the client's certificate, followed by any intermediate ones
     * @param clusterProcess whether the client says that it is a process of the cluster
     */
    default AccessRules forCertificate(List<X509Certificate> chain, boolean clusterProcess) {
        return this;
    }

    /** Notes that a client has asked for an export to which it has no access. Must not block. */
    default void denied(Client client, String export) {}

    /**
     * The known identity of a client.
     *
     * @param address its remote address
     * @param certificate its verified TLS certificate, if any
     */
    record Client(SocketAddress address, Optional<X509Certificate> certificate) {}
}
