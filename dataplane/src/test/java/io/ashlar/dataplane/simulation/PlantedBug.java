package io.ashlar.dataplane.simulation;

import java.util.function.Supplier;

/**
 * Bugs of the protocol that the simulator must find. Each spoils what passes between the code under
 * test and its world, so that the whole behaves as if the rule were missing; none of them is in the
 * code itself.
 */
enum PlantedBug {
    MIRROR_ADMITS_ANY_EPOCH("fencing: the last to fence wins", MirrorBugs.AnyEpoch::new),
    MIRROR_FENCED_BEFORE_DRAINED(
            "a fence is answered before older appends are", MirrorBugs.NotDrained::new),
    MIRROR_FORGETS_ACCEPTED_EPOCH(
            "a restart forgets the accepted epoch", RecoveryBugs.AcceptedEpoch::new),
    MIRROR_FORGETS_PROMISE("H4: a restart forgets the promise", RecoveryBugs.Promise::new),
    REBOOTED_MIRROR_TRUSTED("H5: an unclean start is no reason", RecoveryBugs.Reboot::new),
    STALE_BLOCKS_FORGOTTEN("H10: a restart forgets what is stale", RecoveryBugs.Stale::new),
    APPEND_ANSWERED_EARLY("answered before the device has it", MirrorBugs.Early::new),
    FLUSH_WITHOUT_SYNC("P4: flushed, but not synced", MirrorBugs.NoSync::new),
    TRIM_FORGETS_SEQ("H14: a trimmed block loses its seq", MirrorBugs.TrimForgets::new),
    CLEANER_DROPS_TAILS("H12: all but the newest change goes", MirrorBugs.NoFloor::new),
    JOINS_WITHOUT_SYNC("H7: the joiner is not made durable", CoordinatorBugs.NoJoinSync::new),
    SERVES_WITHOUT_PROMISES("P3: promises are taken as given", CoordinatorBugs.NoAsk::new),
    ACKNOWLEDGES_AFTER_ONE("P1: one mirror's word is enough", CoordinatorBugs.OneAcknowledgement::new),
    FLUSHES_ONE_MIRROR("P4: one mirror's flush is enough", CoordinatorBugs.OneFlush::new),
    TAIL_NOT_ROLLED_FORWARD("H12: laggards are not rolled", CoordinatorBugs.NoRoll::new),
    SILENT_MEMBER_TAKEN_FOR_LOST("H6: not all have answered", CoordinatorBugs.Hasty::new),
    LOSS_FORGOTTEN("P5: the next coordinator does not tell", MetadataBugs.NoLoss::new),
    RESYNC_FROM_WRONG_SEQ("P7: the delta begins too late", ResyncBugs.WrongSeq::new),
    RESYNC_IGNORES_TARGET("P7: the target's own tail stays", ResyncBugs.SourceOnly::new),
    COPY_OVERTAKEN("H16: copies leave the ordered stream", ResyncBugs.LateCopy::new),
    REMOVAL_ASSUMED("P1: the removal is not waited for", MetadataBugs.AssumedRemoval::new),
    UNKNOWN_TAKEN_FOR_NO("H1: an unanswered addition is a no", MetadataBugs.NoAnswerIsNo::new),
    OLD_PROPOSALS_APPLY("H2: the epoch is not compared", MetadataBugs.AnyProposal::new),
    MINIMUM_IGNORED("policy: slowness takes anybody out", MetadataBugs.NoMinimum::new),
    RETIRED_TOO_EARLY("a mirror goes before its successor came", PlacementBugs.TooEarly::new),
    NEW_MIRROR_TAKEN_FOR_OLD("a new mirror is not copied to", PlacementBugs.NotNew::new),
    DROPPED_WHILE_MEMBER("P6: what is to go is dropped at once", PlacementBugs.DropsMember::new),
    NEWER_MIRROR_DROPPED("an old list of mirrors is believed", PlacementBugs.OldList::new),
    ROOM_OF_LAST_APPEND("P8: the room after its own last append", FreeSpaceBugs.Own::new),
    ROOM_TO_THE_BRIM("P8: the margin is told of", FreeSpaceBugs.NoMargin::new),
    OLDER_SESSION_EXECUTED(
            "H17: an older session's requests are executed", ForwardingBugs.OlderSession::new),
    RESENT_IN_SAME_SESSION("H17: resent without a new session", ForwardingBugs.Resent::new),
    ROLL_NOT_CALLED(
            "H17: a client's older writes come after it", ForwardingBugs.NoRollCall::new),
    ANSWERED_WHEN_FORWARDED(
            "P1: the forwarder answers for the holder", ForwardingBugs.AnsweredWhenSent::new),
    LOSS_NOT_FORWARDED("P5: the holder's losses are not heard", ForwardingBugs.NoLosses::new),
    LOSS_TOLD_TO_FIRST_CLIENT(
            "P5: one client of a session is told", ForwardingBugs.FirstClientTold::new),
    HISTORY_LOST("H11: only the last epoch is known", MetadataBugs.NoHistory::new),
    OVERRIDE_KEEPS_SEQS(
            "P6: what was stale does not count as changed", OverrideBugs.OldSeqs::new),
    SAME_HOLDER_AFTER_RESTART("H13: the nonce stays the same", MetadataBugs.SameNonce::new),
    COPIES_WITHOUT_VERSIONS("H26: only what blocks hold now", SnapshotBugs.NoVersions::new),
    RESYNC_WITHOUT_CUTS("H26: the target hears of no snapshot", SnapshotBugs.NoCuts::new),
    NEWER_SNAPSHOTS_DROPPED("H27: an old list is believed", SnapshotBugs.OldList::new),
    CUTS_BEFORE_ALL_HOLD("H30: others go on meanwhile", SnapshotBugs.NotAllHold::new),
    CUTS_AFTER_LETTING_GO("H30: it has given up before", SnapshotBugs.LateCut::new),
    SNAPSHOT_NOT_SYNCED("taken, but not on stable storage", SnapshotBugs.NotSynced::new),
    TRIM_FORGETS_VERSIONS("a trimmed block has no past", SnapshotBugs.TrimForgets::new),
    CHANGES_BEGIN_LATE("a snapshot's next change is missed", SnapshotBugs.SinceTheNext::new),
    CHANGES_OF_CLONE_FORGOTTEN("H28: nobody lists them", CloneBugs.NoList::new),
    ORIGIN_LEFT_EARLY("H29: not everything is copied", CloneBugs.LeftEarly::new),
    GENERATION_IGNORED(
            "H34: an image from before a start is trusted", RollbackBugs.NoGeneration::new),
    FLUSHED_POSITION_IGNORED(
            "H33: a mirror that lacks flushes is trusted",
            RollbackBugs.NoFlushedPosition::new),
    CLONE_ADMITTED("H36: a clone replaces a living server", RollbackBugs.AnyAddress::new),
    REPLACED_PROCESS_RETURNS(
            "H36: a replaced process registers again", RollbackBugs.AnyGeneration::new),
    LEASE_NOT_RELEASED("H13: a used epoch is not given back", LeaseBugs.NotReleased::new),
    CLIENTS_KEPT_AFTER_HANDOVER("attachments outlive their epoch", LeaseBugs.ClientsKept::new),
    HOLDER_NOT_SOUGHT("a refused lease is only asked for again", LeaseBugs.HolderUnknown::new),
    BROKEN_LINK_UNTOLD("sessions go on over a new link", LeaseBugs.BreakUntold::new);

    private final String rule;

    @SuppressWarnings("ImmutableEnumChecker") // always a constructor reference
    private final Supplier<BugInjector> injector;

    PlantedBug(String rule, Supplier<BugInjector> injector) {
        this.rule = rule;
        this.injector = injector;
    }

    /** What is missing. */
    String rule() {
        return rule;
    }

    /** The bug, for one run. */
    BugInjector injector() {
        return injector.get();
    }
}
