package io.ashlar.metadata.event;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import java.util.List;

/**
 * A change of one extent's in-sync set (protocol.md, "Coordinator to metadata group"). It is
 * applied only if the volume's lease epoch and the set's version match. That rejects a delayed
 * proposal from a replaced coordinator (H2).
 */
public sealed interface MemberEvent {

    /** The extent to change. */
    ExtentId extent();

    /** The epoch that the volume's lease must have. */
    long epoch();

    /** The version that the in-sync set must have. A change of the set increments it. */
    long setVersion();

    /**
     * A takeover activated a new epoch with a subset of the in-sync set.
     *
     * @param keep a non-empty subset of the in-sync set, without duplicates
     * @param firstSeq the first sequence number of the epoch
     * @param lossy whether unflushed writes may have been lost (P5)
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
     * Clients were told about this number of lossy activations. It must exceed the previous value,
     * and must not exceed the actual number.
     */
    record LossTold(ExtentId extent, long epoch, long setVersion, long losses)
            implements MemberEvent {}
}
