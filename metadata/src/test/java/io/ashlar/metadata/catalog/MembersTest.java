package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.changeMembers;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Answer.MemberResult;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.Activate;
import io.ashlar.metadata.api.Command.AddMember;
import io.ashlar.metadata.api.Command.MemberChange;
import io.ashlar.metadata.api.Command.RecordLossTold;
import io.ashlar.metadata.api.Command.RemoveMember;
import io.ashlar.metadata.codec.RowMessages;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MembersTest extends CatalogFixture {

    private static final VolumeId VOLUME = new VolumeId(1);
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final MirrorId A = new MirrorId(1);
    private static final MirrorId B = new MirrorId(2);
    private static final MirrorId C = new MirrorId(3);

    @BeforeEach
    void grantAVolumeOfThreeMirrors() {
        registerServers(3);
        assertEquals(List.of(A, B, C), addVolume("db", GIB, 3).extents().getFirst().mirrors());
        forceLease(VOLUME, 1);
    }

    private void refused(MemberChange change) {
        ExtentRow before = row(EXTENT);
        MemberResult result = change(change);
        assertEquals(false, result.applied(), result.toString());
        assertEquals(List.of(before), result.row());
        assertEquals(before, row(EXTENT));
    }

    @Test
    void activationKeepsAPartOfTheSetAndBeginsTheEpoch() {
        ExtentRow row = applied(new Activate(EXTENT, 1, 1, List.of(A, C), 1, false));
        assertEquals(List.of(A, C), row.inSync());
        assertEquals(2, row.setVersion());
        assertEquals(List.of(new EpochStart(1, 1)), row.history());
        assertEquals(0, row.lossyActivations());
    }

    @Test
    void aLossIsUntoldUntilItIsRecordedAsToldOnce() {
        ExtentRow lossy = applied(new Activate(EXTENT, 1, 1, List.of(A), 1, true));
        assertEquals(true, lossy.lossUntold());
        refused(new RecordLossTold(EXTENT, 1, 2, 2, 0));
        refused(new RecordLossTold(EXTENT, 1, 1, 1, 0));
        ExtentRow told = applied(new RecordLossTold(EXTENT, 1, 2, 1, 0));
        assertEquals(false, told.lossUntold());
        assertEquals(2, told.setVersion(), "the set is as before");
        refused(new RecordLossTold(EXTENT, 1, 2, 1, 0));
    }

    @Test
    void eachPublicationIsToldOfEachLoss() {
        List.of(1, 2, 3).forEach(n -> heartbeat(n, Cluster.ABLE));
        accepted(new Command.PublishVolume("db", "a", false, true));
        accepted(new Command.PublishVolume("db", "b", false, true));
        accepted(new Command.PublishVolume("db", "reader", true, true));
        applied(new Activate(EXTENT, 1, 1, List.of(A), 1, true));

        ExtentRow one = applied(new RecordLossTold(EXTENT, 1, 2, 1, 1));
        assertEquals(List.of(false, true), List.of(one.lossUntoldTo(1), one.lossUntoldTo(2)));
        assertEquals(
                one,
                RowMessages.fromBytes(
                        "test", ExtentRow.class, RowMessages.toBytes(ExtentRow.class, one)));

        forceLease(VOLUME, 2);
        assertEquals(
                true, applied(new Activate(EXTENT, 2, 2, List.of(A), 5, true)).lossUntoldTo(1));
        refused(new RecordLossTold(EXTENT, 2, 3, 1, 2));
        assertEquals(true, applied(new RecordLossTold(EXTENT, 2, 3, 2, 2)).lossUntold());
        assertEquals(false, applied(new RecordLossTold(EXTENT, 2, 3, 2, 1)).lossUntold());
    }

    @Test
    void activationDropsHistoryAtOrAboveItsFirstSeq() {
        applied(new Activate(EXTENT, 1, 1, List.of(A, B, C), 1, false));
        forceLease(VOLUME, 2);
        applied(new Activate(EXTENT, 2, 2, List.of(A, B, C), 11, false));
        forceLease(VOLUME, 3);
        ExtentRow row = applied(new Activate(EXTENT, 3, 3, List.of(A), 9, true));
        assertEquals(List.of(new EpochStart(1, 1), new EpochStart(3, 9)), row.history());
        assertEquals(1, row.lossyActivations());
    }

    /**
     * Every client that attaches and writes starts an epoch. After any merging of epochs, a
     * returning mirror is never assumed to have more data than it does, and rarely much less.
     */
    @Test
    void theHistoryHasABoundAndNeverClaimsTooMuch() {
        Random random = new Random(4);
        List<EpochStart> all = new ArrayList<>();
        long first = 1;
        for (int epoch = 1; epoch <= 2000; epoch++) {
            if (epoch > 1) {
                forceLease(VOLUME, 1 + (epoch + 1) % 2);
            }
            all.add(new EpochStart(epoch, first));
            List<MirrorId> keep = epoch <= 1000 ? List.of(A, B, C) : List.of(A, B);
            ExtentRow row = applied(new Activate(EXTENT, epoch, epoch, keep, first, false));
            assertTrue(row.history().size() <= (epoch <= 1000 ? 16 : 128));
            assertEquals(all.getLast(), row.history().getLast());
            first += 1 + (random.nextInt(50) == 0 ? 1_000_000 : random.nextInt(100));
        }
        List<EpochStart> kept = row(EXTENT).history();
        for (int i = 0; i + 1 < all.size(); i++) {
            long last = all.get(i + 1).firstSeq() - 1;
            long shared = shared(all.get(i).epoch(), last, kept);
            assertTrue(shared <= last, last + " as " + shared);
            assertTrue(i < 1000 || last - shared < 5000, last + " as " + shared);
        }
    }

    /** protocol.md, "Resync". */
    private static long shared(long epoch, long seq, List<EpochStart> history) {
        return history.stream()
                .filter(start -> start.epoch() > epoch)
                .mapToLong(start -> start.firstSeq() - 1)
                .reduce(seq, Math::min);
    }

    @Test
    void beginsAnEpochOnce() {
        applied(new Activate(EXTENT, 1, 1, List.of(A, B, C), 1, false));
        refused(new Activate(EXTENT, 1, 2, List.of(A, B), 9, false));
    }

    @Test
    void refusesAnActivationOfOtherMirrorsThanTheSets() {
        applied(new RemoveMember(EXTENT, 1, 1, B));
        refused(new Activate(EXTENT, 1, 2, List.of(A, B), 1, false));
        refused(ErrorCode.INVALID, changeMembers(new Activate(EXTENT, 1, 2, List.of(), 1, false)));
    }

    @Test
    void refusesAStaleEpochAndAStaleVersion() {
        refused(new RemoveMember(EXTENT, 0, 1, B));
        refused(new RemoveMember(EXTENT, 2, 1, B));
        refused(new RemoveMember(EXTENT, 1, 0, B));
        applied(new RemoveMember(EXTENT, 1, 1, B));
        refused(new RemoveMember(EXTENT, 1, 1, C));
    }

    @Test
    void refusesAnyChangeBeforeTheFirstGrant() {
        Catalog fresh = catalog(3);
        fresh.submit(createVolume("db", GIB, 3));
        Answer answer = fresh.submit(changeMembers(new RemoveMember(EXTENT, 0, 1, B)));
        assertEquals(false, ((Answer.MembersChanged) answer).results().getFirst().applied());
    }

    @Test
    void neverRemovesTheLastMember() {
        applied(new RemoveMember(EXTENT, 1, 1, A));
        applied(new RemoveMember(EXTENT, 1, 2, B));
        refused(new RemoveMember(EXTENT, 1, 3, C));
    }

    @Test
    void takesBackOnlyAMirrorOfTheExtentThatIsNotIn() {
        applied(new RemoveMember(EXTENT, 1, 1, B));
        refused(new AddMember(EXTENT, 1, 2, new MirrorId(4)));
        refused(new AddMember(EXTENT, 1, 2, A));
        assertEquals(List.of(A, C, B), applied(new AddMember(EXTENT, 1, 2, B)).inSync());
    }

    @Test
    void eachChangeOfABatchStandsAlone() {
        Answer answer =
                catalog.submit(
                        changeMembers(
                                new RemoveMember(EXTENT, 1, 1, B),
                                new RemoveMember(EXTENT, 1, 1, C),
                                new RemoveMember(EXTENT, 1, 2, C),
                                new RemoveMember(new ExtentId(99), 1, 1, C)));
        assertEquals(
                List.of(true, false, true, false),
                ((Answer.MembersChanged) answer)
                        .results().stream().map(MemberResult::applied).toList());
    }

    @Test
    void answersWithNoRowForAnExtentThatIsGone() {
        catalog.submit(new Command.DeleteVolume("db", true).permanently());
        assertEquals(
                new MemberResult(false, 0, List.of()), change(new RemoveMember(EXTENT, 1, 1, A)));
    }
}
