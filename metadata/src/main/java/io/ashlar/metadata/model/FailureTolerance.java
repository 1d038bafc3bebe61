package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import java.util.List;

/**
 * The failures that a volume would survive now. A server fails with its machine, and so do the
 * other servers and the metadata peers that have the same host in their address.
 *
 * @param reads how many servers may fail, whichever they are, while the volume stays readable
 * @param writes how many may fail while it stays writable, provided that it is writable now
 * @param limit what one failure more than {@code reads} could take away
 * @param critical the servers whose failure alone would stop the volume
 * @param metadataPeers how many metadata peers may fail while the group keeps its quorum
 */
public record FailureTolerance(
        int reads, int writes, Limit limit, List<ServerId> critical, int metadataPeers) {

    /** The things that a volume needs. */
    public enum Limit {
        MIRRORS,
        /** The mirrors of the snapshots from which a clone reads. */
        PARENT,
        /** A server with the master key. */
        KEY,
        /** The quorum, without which no client attaches and no failed mirror is removed. */
        METADATA,
        /** Different ones of these, for different critical servers. */
        SEVERAL
    }

    /** Copies the list. */
    public FailureTolerance {
        critical = List.copyOf(critical);
    }
}
