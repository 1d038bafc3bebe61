package io.ashlar.metadata.event;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import java.util.List;

/**
 * A change of one extent's in-sync set (protocol.md, "Coordinator to metadata group"). It is
 * applied only if the volume's lease epoch and the set's version match. That rejects a delayed
 * proposal from a replaced coordinator (hazard H2 in protocol.md).
 */
public sealed interface MemberEvent {

    /** The extent to change. */
    ExtentId extent();

    /** The epoch that the volume's lease must have. */
    long epoch();

    /** The version that the in-sync set must have. A change of the set increments it. */
    long setVersion();

    /**
     * A new coordinator completed its takeover of an extent, and started a new epoch with a subset
     * of the in-sync set.
     *
     * @param keep the mirrors that stay in sync: a non-empty subset of the in-sync set, without
     *     duplicates
     * @param firstSeq the first sequence number of the epoch
     * @param lossy whether unflushed writes may have been lost (guarantee P5 in protocol.md)
     */
    record Activated(
            ExtentId extent,
            long epoch,
            long setVersion,
            List<MirrorId> keep,
            long firstSeq,
            boolean lossy)
            implements MemberEvent {

        /** Copies the list. */
        public Activated {
            keep = List.copyOf(keep);
        }
    }

    /** A mirror missed a write and left the in-sync set. The last member is never removed. */
    record MemberRemoved(ExtentId extent, long epoch, long setVersion, MirrorId mirror)
            implements MemberEvent {}

    /** A resynced mirror joined the in-sync set. It must belong to the extent. */
    record MemberAdded(ExtentId extent, long epoch, long setVersion, MirrorId mirror)
            implements MemberEvent {}

    /**
     * Clients were told about lost writes. {@code losses} is the number of lossy activations
     * (takeovers that may have lost writes) that they now know about. It must exceed the previously
     * recorded number, and must not exceed the number of lossy activations of the extent.
     *
     * @param publication the publication whose client was told of all losses; 0 for all clients
     */
    record LossTold(ExtentId extent, long epoch, long setVersion, long losses, long publication)
            implements MemberEvent {}
}
