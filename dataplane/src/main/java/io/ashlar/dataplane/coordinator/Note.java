package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;

/** An event that a coordinator reports for logs and metrics. */
public sealed interface Note {

    /** An extent's takeover is complete, and the extent serves requests under a new epoch. */
    record ExtentActivated(ExtentId extent, long epoch, long firstSeq, boolean lossy)
            implements Note {}

    /**
     * A takeover excluded a mirror from the in-sync set.
     *
     * @param inSync the number of mirrors left in the set
     */
    record MirrorLeftBehind(ExtentId extent, MirrorId mirror, String why, int inSync)
            implements Note {}

    /**
     * An out-of-date mirror is being made the extent's authoritative copy, because an operator has
     * issued an override.
     *
     * @param stale the number of the mirror's blocks that are out of date
     */
    record MirrorAdopted(ExtentId extent, MirrorId mirror, long stale) implements Note {}

    /**
     * The removal of a mirror from the in-sync set was proposed.
     *
     * @param slow whether the only reason is that the mirror is slow
     * @param moves whether the mirror is healthy, and is removed only because another mirror has
     *     replaced it
     */
    record RemovalProposed(
            ExtentId extent, MirrorId mirror, String why, boolean slow, boolean moves)
            implements Note {}

    /** A mirror left the in-sync set. */
    record MemberRemoved(ExtentId extent, MirrorId mirror) implements Note {}

    /** A mirror has caught up and joined the in-sync set. */
    record MemberAdded(ExtentId extent, MirrorId mirror) implements Note {}

    /** A resync began. */
    record ResyncStarted(ExtentId extent, MirrorId mirror, long blocks) implements Note {}

    /** A mirror's device is out of space. The mirror is retried with exponential backoff. */
    record MirrorFull(ExtentId extent, MirrorId mirror) implements Note {}

    /** Blocks were copied to a resyncing mirror. */
    record BlocksCopied(ExtentId extent, MirrorId mirror, int blocks, long left) implements Note {}

    /** A good copy of a corrupt block was sent to the affected mirror. */
    record BlockRepaired(ExtentId extent, MirrorId mirror, long block) implements Note {}

    /** A block that had to be copied, or an old version, is unreadable on every in-sync mirror. */
    record BlockUnreadable(ExtentId extent, long block) implements Note {}
}
