package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.query.CoordinatorWork;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests overrides. Mirror n is on server n, server 2 coordinates, and only mirror 1 is in sync. */
class OverrideTest extends CatalogFixture {

    private static final VolumeId VOLUME = new VolumeId(1);
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final MirrorId A = new MirrorId(1);
    private static final MirrorId B = new MirrorId(2);
    private static final MirrorId C = new MirrorId(3);

    @BeforeEach
    void leaveOneMirrorInSync() {
        registerServers(3);
        catalog.submit(createVolume("db", GIB, 3));
        catalog.submit(acquireLease(VOLUME, 2));
        change(new Command.Activate(EXTENT, 1, 1, List.of(A, B, C), 1, false));
        change(new Command.RemoveMember(EXTENT, 1, 2, B));
        change(new Command.RemoveMember(EXTENT, 1, 3, C));
        assertEquals(List.of(A), row(EXTENT).inSync());
    }

    private static Command.OverrideInSync override(MirrorId mirror, long setVersion) {
        return new Command.OverrideInSync(
                EXTENT,
                setVersion,
                mirror,
                "ann",
                "it burnt",
                5,
                Command.OverrideInSync.Loss.FLUSHED_WRITES);
    }

    private void refusedWithoutChange(ErrorCode code, Command command) {
        ExtentRow before = row(EXTENT);
        refused(code, command);
        assertEquals(before, row(EXTENT));
    }

    @Test
    void promotesTheChosenMirrorAndRecordsIt() {
        expire(1);
        done(override(B, 4));
        assertEquals(List.of(B), row(EXTENT).inSync());
        assertEquals(5, row(EXTENT).setVersion());
        assertEquals(
                List.of(new OverrideRecord(2, 4, List.of(B), List.of(A), "ann", "it burnt", 5)),
                row(EXTENT).overrides());
        assertEquals(new Lease(2, Optional.empty()), row(VOLUME).lease());
        assertTrue(row(EXTENT).overridden());
    }

    @Test
    void fencesThePreviousLeaseHolder() {
        expire(1);
        done(override(B, 4));
        assertFalse(change(new Command.AddMember(EXTENT, 1, 5, C)).applied());
        assertFalse(change(new Command.Activate(EXTENT, 1, 5, List.of(B), 9, true)).applied());
        rejected(releaseLease(VOLUME, 2, 1));
        Answer next = catalog.submit(acquireLease(VOLUME, 2));
        assertEquals(3, assertInstanceOf(Answer.LeaseGranted.class, next).epoch());
    }

    @Test
    void theNextActivationIsLossyWhateverItSays() {
        expire(1);
        done(override(B, 4));
        catalog.submit(acquireLease(VOLUME, 2));
        assertTrue(change(new Command.Activate(EXTENT, 3, 5, List.of(B), 7, false)).applied());
        assertFalse(row(EXTENT).overridden());
        assertTrue(row(EXTENT).lossUntold());
        assertEquals(List.of(new EpochStart(1, 1), new EpochStart(3, 7)), row(EXTENT).history());
        assertEquals(1, row(EXTENT).overrides().size(), "the record stays");
        catalog.submit(releaseLease(VOLUME, 2, 3));
        catalog.submit(acquireLease(VOLUME, 3));
        assertTrue(change(new Command.Activate(EXTENT, 4, 6, List.of(B), 9, false)).applied());
        assertEquals(1, row(EXTENT).lossyActivations());
    }

    @Test
    void aRepetitionHasNoSecondEffect() {
        expire(1);
        done(override(B, 4));
        ExtentRow after = row(EXTENT);
        VolumeRow volume = row(VOLUME);
        done(override(B, 4));
        assertEquals(after, row(EXTENT));
        assertEquals(volume, row(VOLUME));
    }

    @Test
    void refusesAStaleSetVersion() {
        expire(1);
        refusedWithoutChange(ErrorCode.CONFLICT, override(B, 3));
        done(override(B, 4));
        refusedWithoutChange(ErrorCode.CONFLICT, override(C, 4));
    }

    @Test
    void refusesWhileAnInSyncMirrorIsReachable() {
        refusedWithoutChange(ErrorCode.CONFLICT, override(B, 4));
        done(new Command.ReportDevice(server(1), device(1), true));
        done(override(B, 4));
    }

    @Test
    void refusesAMirrorThatCannotBePromoted() {
        expire(1);
        expire(2);
        refusedWithoutChange(ErrorCode.UNAVAILABLE, override(B, 4));
        refusedWithoutChange(ErrorCode.CONFLICT, override(A, 4));
        refusedWithoutChange(ErrorCode.NOT_FOUND, override(new MirrorId(9), 4));
    }

    @Test
    void refusesAnInvalidOperatorOrReason() {
        expire(1);
        refusedWithoutChange(
                ErrorCode.INVALID,
                new Command.OverrideInSync(
                        EXTENT,
                        4,
                        B,
                        "ann",
                        "x".repeat(257),
                        5,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES));
        refusedWithoutChange(
                ErrorCode.INVALID,
                new Command.OverrideInSync(
                        EXTENT, 4, B, " ", "why", 5, Command.OverrideInSync.Loss.FLUSHED_WRITES));
        refusedWithoutChange(
                ErrorCode.INVALID,
                new Command.OverrideInSync(
                        EXTENT,
                        4,
                        B,
                        "ann",
                        "a\nb",
                        5,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES));
    }

    @Test
    void namesTheMemberToChooseInsteadOfAStaleMirror() {
        change(new Command.AddMember(EXTENT, 1, 4, B));
        expire(1);

        Answer answer = catalog.submit(override(C, 5));

        String message = assertInstanceOf(Answer.Rejected.class, answer).message();
        assertTrue(message.endsWith("choose mirror " + B), message);
    }

    @Test
    void keepsTheOtherMembersOfASetThatWaitsForALostOne() {
        change(new Command.AddMember(EXTENT, 1, 4, B));
        change(new Command.AddMember(EXTENT, 1, 5, C));
        expire(1);
        done(override(B, 6));
        assertEquals(List.of(B, C), row(EXTENT).inSync());
        assertEquals(List.of(A), row(EXTENT).overrides().getLast().abandoned());
    }

    @Test
    void aMirrorThatReturnedMeanwhileIsNotAbandoned() {
        expire(1);
        Plan plan = Planner.plan(tables, LeaderView.NOTHING, override(B, 4));
        Event planned = eventOf(plan);
        revive(1);
        ExtentRow before = row(EXTENT);
        assertInstanceOf(Outcome.Stale.class, Applier.apply(tables, planned));
        assertEquals(before, row(EXTENT));
    }

    @Test
    void theServerOfTheChosenMirrorBecomesCoordinator() {
        expire(1);
        expire(3);
        done(override(B, 4));
        assertEquals(
                List.of(row(VOLUME)),
                CoordinatorWork.needingCoordinator(tables, LeaderView.NOTHING, server(2)));
    }
}
