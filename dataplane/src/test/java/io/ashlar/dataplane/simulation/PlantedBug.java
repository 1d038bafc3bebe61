package io.ashlar.dataplane.simulation;

import java.util.function.Supplier;

/**
 * Protocol bugs that the simulator must find. Each alters the messages between the code under test
 * and its environment, so that the system behaves as if one rule were missing. The production code
 * contains none of them.
 */
enum PlantedBug {
    MIRROR_ADMITS_ANY_EPOCH("fencing: a mirror accepts any epoch", MirrorBugs.AnyEpoch::new),
    MIRROR_FENCED_BEFORE_DRAINED(
            "a fence is answered before older appends complete", MirrorBugs.NotDrained::new),
    MIRROR_FORGETS_ACCEPTED_EPOCH(
            "a restart forgets the accepted epoch", RecoveryBugs.AcceptedEpoch::new),
    MIRROR_FORGETS_PROMISE("H4: a restart forgets the read lease", RecoveryBugs.Promise::new),
    REBOOTED_MIRROR_TRUSTED(
            "H5: a mirror is trusted after an unclean start", RecoveryBugs.Reboot::new),
    STALE_BLOCKS_FORGOTTEN("H10: a restart forgets the stale blocks", RecoveryBugs.Stale::new),
    APPEND_ANSWERED_EARLY(
            "an append is acknowledged before the device has it", MirrorBugs.Early::new),
    FLUSH_WITHOUT_SYNC("P4: flushed, but not synced", MirrorBugs.NoSync::new),
    TRIM_FORGETS_SEQ("H14: a trimmed block loses its seq", MirrorBugs.TrimForgets::new),
    CLEANER_DROPS_TAILS("H12: the cleaner keeps only the newest change", MirrorBugs.NoFloor::new),
    JOINS_WITHOUT_SYNC("H7: a mirror joins without a sync", CoordinatorBugs.NoJoinSync::new),
    SERVES_WITHOUT_PROMISES("P3: reads are served without read leases", CoordinatorBugs.NoAsk::new),
    ACKNOWLEDGES_AFTER_ONE(
            "P1: one mirror's acknowledgement is enough", CoordinatorBugs.OneAcknowledgement::new),
    FLUSHES_ONE_MIRROR("P4: one mirror's flush is enough", CoordinatorBugs.OneFlush::new),
    TAIL_NOT_ROLLED_FORWARD(
            "H12: lagging mirrors are not rolled forward", CoordinatorBugs.NoRoll::new),
    SILENT_MEMBER_TAKEN_FOR_LOST(
            "H6: a lossy takeover ignores a silent member", CoordinatorBugs.Hasty::new),
    LOSS_FORGOTTEN("P5: the next coordinator does not report a loss", MetadataBugs.NoLoss::new),
    RESYNC_FROM_WRONG_SEQ("P7: a resync starts at too high a seq", ResyncBugs.WrongSeq::new),
    RESYNC_IGNORES_TARGET(
            "P7: the target's divergent changes are kept", ResyncBugs.SourceOnly::new),
    COPY_OVERTAKEN("H16: copies leave the ordered stream", ResyncBugs.LateCopy::new),
    REMOVAL_ASSUMED("P1: the removal is not waited for", MetadataBugs.AssumedRemoval::new),
    UNKNOWN_TAKEN_FOR_NO(
            "H1: an unanswered addition counts as rejected", MetadataBugs.NoAnswerIsNo::new),
    OLD_PROPOSALS_APPLY("H2: the epoch is not compared", MetadataBugs.AnyProposal::new),
    MINIMUM_IGNORED(
            "policy: a slow mirror is removed below the minimum", MetadataBugs.NoMinimum::new),
    RECOVERED_DEVICE_AVOIDED(
            "a mirror stays out of sync after its device has recovered",
            CoordinatorBugs.StaysSlow::new),
    RECOVERED_SERVER_AVOIDED(
            "a mirror stays out of sync after its server has recovered",
            CoordinatorBugs.StaysImpaired::new),
    OWN_LINK_TRUSTED(
            "an isolated coordinator removes two healthy mirrors",
            CoordinatorBugs.TrustsOwnLink::new),
    AVOIDED_BELOW_MINIMUM(
            "policy: an avoided mirror leaves a set of the minimum size",
            MetadataBugs.NoMinimumInSync::new),
    MIN_COPIES_IGNORED(
            "policy: a write is acknowledged on too few copies",
            MetadataBugs.NoMinimumOfCopies::new),
    SINGLE_COPY_BY_DEFAULT(
            "P6: the default policy acknowledges a write on one of three mirrors",
            MetadataBugs.SingleCopyByDefault::new),
    RETIRED_TOO_EARLY(
            "a mirror retires before its replacement is in sync", PlacementBugs.TooEarly::new),
    NEW_MIRROR_TAKEN_FOR_OLD("a new mirror gets no full copy", PlacementBugs.NotNew::new),
    DROPPED_WHILE_MEMBER(
            "P6: a retiring mirror is deleted while in sync", PlacementBugs.DropsMember::new),
    NEWER_MIRROR_DROPPED("an outdated list of mirrors is trusted", PlacementBugs.OldList::new),
    MOVE_NOT_STORED("repair undoes the balancer's move", PlacementBugs.MoveNotStored::new),
    MOVE_TO_FULL_DEVICE(
            "a move continues after its target has filled up", PlacementBugs.TargetNotWatched::new),
    ROOM_OF_LAST_APPEND("P8: a mirror reports outdated free space", FreeSpaceBugs.Own::new),
    ROOM_TO_THE_BRIM("P8: the reserve is reported as free space", FreeSpaceBugs.NoMargin::new),
    OLDER_SESSION_EXECUTED(
            "H17: an older session's requests are executed", ForwardingBugs.OlderSession::new),
    RESENT_IN_SAME_SESSION("H17: resent without a new session", ForwardingBugs.Resent::new),
    ROLL_NOT_CALLED(
            "H17: a client attaches before its older writes end", ForwardingBugs.NoRollCall::new),
    ANSWERED_WHEN_FORWARDED(
            "P1: the forwarder answers for the holder", ForwardingBugs.AnsweredWhenSent::new),
    LOSS_NOT_FORWARDED(
            "P5: the forwarder ignores the lease holder's losses", ForwardingBugs.NoLosses::new),
    LOSS_TOLD_TO_FIRST_CLIENT(
            "P5: only one client of a session is told of a loss",
            ForwardingBugs.FirstClientTold::new),
    HISTORY_LOST("H11: only the last epoch is known", MetadataBugs.NoHistory::new),
    OVERRIDE_KEEPS_SEQS(
            "P6: stale blocks keep their seq in an override", OverrideBugs.OldSeqs::new),
    SAME_HOLDER_AFTER_RESTART("H13: the nonce stays the same", MetadataBugs.SameNonce::new),
    COPIES_WITHOUT_VERSIONS(
            "H26: a resync copies only current versions", SnapshotBugs.NoVersions::new),
    RESYNC_WITHOUT_CUTS("H26: a resync omits the snapshot points", SnapshotBugs.NoCuts::new),
    NEWER_SNAPSHOTS_DROPPED(
            "H27: an outdated list of snapshots is trusted", SnapshotBugs.OldList::new),
    CUTS_BEFORE_ALL_HOLD(
            "H30: a snapshot point is set before all volumes hold writes",
            SnapshotBugs.NotAllHold::new),
    CUTS_AFTER_LETTING_GO("H30: a snapshot point is set after an abort", SnapshotBugs.LateCut::new),
    SNAPSHOT_NOT_SYNCED("a snapshot is reported before it is durable", SnapshotBugs.NotSynced::new),
    TRIM_FORGETS_VERSIONS(
            "a trim discards the versions that snapshots need", SnapshotBugs.TrimForgets::new),
    CHANGES_BEGIN_LATE(
            "the first change after a snapshot is not listed", SnapshotBugs.SinceTheNext::new),
    CHANGES_OF_CLONE_FORGOTTEN("H28: a clone's own blocks are not listed", CloneBugs.NoList::new),
    ORIGIN_LEFT_EARLY(
            "H29: a clone leaves its origin before the copy ends", CloneBugs.LeftEarly::new),
    SOURCE_FAILURE_READS_ZEROS(
            "a read that an external source fails returns zeros", CloneBugs.ZerosForFailure::new),
    COPY_OVERWRITES_CLIENT(
            "the copy of an external source overwrites a client's change",
            CloneBugs.CopyOverwrites::new),
    STALE_MIRROR_RELABELLED(
            "H29: a mirror that lacks a source's data counts as complete",
            CloneBugs.StaleMirrorRelabelled::new),
    GENERATION_IGNORED(
            "H34: an image from before a start is trusted", RollbackBugs.NoGeneration::new),
    FLUSHED_POSITION_IGNORED(
            "H33: a mirror that lacks flushes is trusted", RollbackBugs.NoFlushedPosition::new),
    CLONE_ADMITTED("H36: a cloned machine replaces a live server", RollbackBugs.AnyAddress::new),
    REPLACED_PROCESS_RETURNS(
            "H36: a replaced process registers again", RollbackBugs.AnyGeneration::new),
    MAINTENANCE_IGNORES_OTHERS(
            "two servers of an extent enter maintenance mode", MaintenanceBugs.OthersIgnored::new),
    MAINTENANCE_ENDS_WITH_SESSION(
            "a server that is down for maintenance is rebuilt",
            MaintenanceBugs.EndsWithSession::new),
    LEASE_NOT_RELEASED(
            "H13: the lease of a used epoch is not released", LeaseBugs.NotReleased::new),
    CLIENTS_KEPT_AFTER_HANDOVER("attachments outlive their epoch", LeaseBugs.ClientsKept::new),
    HOLDER_NOT_SOUGHT(
            "a server does not forward to the lease holder", LeaseBugs.HolderUnknown::new),
    BROKEN_LINK_UNTOLD("sessions continue over a new link", LeaseBugs.BreakUntold::new),
    PATH_WRITES_WITHOUT_CLAIM("H38: every path of a host may write", ClaimBugs.NoClaim::new),
    CLAIM_NOT_CHALLENGED("H38: a claim is used without a challenge", ClaimBugs.NoChallenge::new),
    CLAIM_OUTLIVES_EPOCH("H38: a claim is kept in the next epoch", ClaimBugs.OutlivesEpoch::new),
    CLAIM_NUMBER_IGNORED("H38: the holder accepts a void claim", ClaimBugs.NumberIgnored::new),
    RETIRED_UNCHECKED(
            "H39: a mirror retires without a check of the others", DamageBugs.NotChecked::new),
    LOST_ON_ONE_IS_LOST(
            "H39: no other member is asked for a lost version", DamageBugs.OneSource::new),
    GOOD_VERSION_OVERWRITTEN(
            "H39: a resync overwrites the last good version", DamageBugs.TargetNotAsked::new),
    LOST_COPIED_AS_HOLE("P10: a lost version is copied as a hole", DamageBugs.LostAsHole::new),
    OLD_VERSIONS_NOT_REPAIRED("P10: the scrub repairs no old version", DamageBugs.NotScrubbed::new),
    REPAIR_OVERTAKEN("H16: repaired versions leave the ordered stream", DamageBugs.LateRepair::new),
    SNAPSHOT_DELETED_FOR_SPACE(
            "a full device costs a snapshot unasked", SnapshotBugs.DeletedForSpace::new),
    FIRST_CHANGE_NOT_SYNCED(
            "H41: a write to an idle extent leaves no durable trace",
            LossBugs.FirstChangeNotSynced::new),
    SURVIVOR_COUNTS_AS_NEW(
            "P5: a client that reconnects is not told of its loss", LossBugs.SurvivorIsNew::new),
    IDLE_VOLUME_REPORTS_LOSS(
            "P5: a flushed, idle volume reports a loss", LossBugs.IdleNotRecorded::new),
    RELEASED_OWNER_FORWARDED(
            "H31: a server resends the writes of a released owner",
            ForwardingBugs.EndedPublicationsAdmitted::new),
    HEALTH_TRUSTS_SUSPECTS(
            "health: a mirror that lost power counts as a copy", HealthBugs.NoSuspects::new),
    HEALTH_IGNORES_SPACE(
            "health: a volume on a full device is writable", HealthBugs.FullIgnored::new),
    HEALTH_COUNTS_IN_SYNC_SET(
            "health: an unreachable member adds tolerance", HealthBugs.InSyncCounted::new),
    HEALTH_IGNORES_MIN_COPIES(
            "health: writes survive as many failures as reads", HealthBugs.MinCopiesIgnored::new);

    private final String rule;

    @SuppressWarnings("ImmutableEnumChecker") // always a constructor reference
    private final Supplier<BugInjector> injector;

    PlantedBug(String rule, Supplier<BugInjector> injector) {
        this.rule = rule;
        this.injector = injector;
    }

    /** Describes the rule that is violated. */
    String rule() {
        return rule;
    }

    /** Creates the bug for one run. */
    BugInjector injector() {
        return injector.get();
    }
}
