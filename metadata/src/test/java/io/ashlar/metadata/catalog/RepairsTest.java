package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests repairs, on a volume with mirrors on servers 1 and 2 of three. Server 1 coordinates it. */
class RepairsTest extends CatalogFixture {

    /** The grace period of an extent with one copy left. */
    private static final long GRACE = Duration.ofMinutes(1).toNanos();

    private static final VolumeId VOLUME = new VolumeId(1);
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final MirrorId A = new MirrorId(1);
    private static final MirrorId B = new MirrorId(2);
    private static final MirrorId NEW = new MirrorId(3);

    private final Repairs repairs = new Repairs();

    @BeforeEach
    void grantAVolumeOfTwoMirrors() {
        registerServers(3);
        assertEquals(List.of(A, B), addVolume("db", GIB, 2).extents().getFirst().mirrors());
        catalog.submit(acquireLease(VOLUME, 1));
        assertEquals(0, look(0));
    }

    /** Submits the due commands, and returns their number. */
    private int look(long now) {
        List<Command> due = repairs.due(tables, LeaderView.NOTHING, now);
        due.forEach(this::done);
        return due.size();
    }

    private Usage usage(int n) {
        return tables.usage().get(device(n)).orElse(Usage.NONE);
    }

    @Test
    void aServerThatIsGoneForLessThanTheGraceKeepsItsMirrors() {
        expire(2);
        assertEquals(0, look(1));
        assertEquals(0, look(GRACE));
        revive(2);
        assertEquals(0, look(GRACE + 1));
        expire(2);
        assertEquals(0, look(GRACE + 2), "it begins anew");
    }

    private void lowerToOneMirror() {
        accepted(new Command.ChangeSettings("db", Map.of("mirrors", "1")));
    }

    private ExtentRow current() {
        return tables.extents().require(EXTENT);
    }

    @Test
    void aSurplusMirrorThatIsDownIsKeptUntilItCanRetireAsAMember() {
        expire(2);
        removeMember(B);
        lowerToOneMirror();
        assertEquals(0, look(1));
        assertEquals(0, look(2 * GRACE));
        revive(2);
        assertEquals(0, look(2 * GRACE + 1));

        addMember(B);
        assertEquals(1, look(2 * GRACE + 2));
        assertEquals(List.of(B), current().retiring());
        removeMember(B);
        assertEquals(1, look(2 * GRACE + 3));
        assertEquals(List.of(A), current().mirrors());
    }

    @Test
    void aDrainDeletesASurplusMirrorThatIsDown() {
        expire(2);
        removeMember(B);
        lowerToOneMirror();
        drainServer(2);
        assertEquals(1, look(1));
        assertEquals(List.of(A), current().mirrors());
    }

    @Test
    void aReachableMemberIsNotRetiredInFavourOfOneThatIsDown() {
        expire(1);
        lowerToOneMirror();
        look(1);
        assertEquals(List.of(), current().retiring());
    }

    @Test
    void theMirrorOnASlowDeviceRetiresFirst() {
        accepted(new Command.SetDeviceSlow(device(1), true, ""));
        lowerToOneMirror();
        look(1);
        assertEquals(List.of(A), current().retiring());
    }

    @Test
    void aMirrorIsKeptIfItsReplacementBecomesSurplusBeforeItIsComplete() {
        expire(2);
        removeMember(B);
        look(1);
        assertEquals(1, look(GRACE + 1));
        lowerToOneMirror();
        look(GRACE + 2);
        assertEquals(List.of(A, B), current().mirrors());
        assertEquals(0, look(GRACE + 3));
    }

    /** Returns a leader that has just started, while the replacement of a dead mirror is copied. */
    private Repairs newLeaderDuringAReplacement() {
        expire(2);
        removeMember(B);
        look(1);
        assertEquals(1, look(GRACE + 1));
        Repairs next = new Repairs();
        assertEquals(List.of(), next.due(tables, LeaderView.NOTHING, GRACE + 2));
        return next;
    }

    @Test
    void aNewLeaderCompletesTheReplacementOfADeadMirror() {
        Repairs next = newLeaderDuringAReplacement();
        addMember(NEW);
        next.due(tables, LeaderView.NOTHING, GRACE + 3).forEach(this::done);
        assertEquals(List.of(A, NEW), current().mirrors());
    }

    @Test
    void aNewLeaderKeepsAMirrorThatReturnsDuringItsReplacement() {
        Repairs next = newLeaderDuringAReplacement();
        revive(2);
        next.due(tables, LeaderView.NOTHING, GRACE + 3).forEach(this::done);
        assertEquals(List.of(), current().retiring());
    }

    @Test
    void theNextLeaderHasCountedToo() {
        Repairs next = new Repairs();
        Repairs startedLater = new Repairs();
        expire(2);
        removeMember(B);
        assertEquals(0, look(1));
        next.watch(tables, 5);
        next.watch(tables, GRACE - 1);
        next.restart();
        startedLater.restart();
        assertEquals(List.of(), startedLater.due(tables, LeaderView.NOTHING, GRACE));
        assertEquals(List.of(), next.due(tables, LeaderView.NOTHING, GRACE));
        assertEquals(List.of(), startedLater.due(tables, LeaderView.NOTHING, GRACE + 5));
        assertEquals(1, next.due(tables, LeaderView.NOTHING, GRACE + 5).size());
    }

    @Test
    void aPeerThatOnlyWatchesSeesReturns() {
        Repairs next = new Repairs();
        expire(2);
        next.watch(tables, 1);
        revive(2);
        next.watch(tables, 2);
        expire(2);
        next.restart();
        assertEquals(List.of(), next.due(tables, LeaderView.NOTHING, GRACE + 1), "it begins anew");
    }

    @Test
    void aMirrorThatIsGoneForLongerIsMadeElsewhereAndDroppedWhenThatIsInSync() {
        expire(2);
        removeMember(B);
        long version = row(EXTENT).setVersion();
        assertEquals(0, look(1));
        assertEquals(1, look(1 + GRACE));
        assertEquals(List.of(A, B, NEW), row(EXTENT).mirrors());
        assertEquals(List.of(B), row(EXTENT).retiring());
        assertEquals(List.of(A), row(EXTENT).inSync());
        assertEquals(version, row(EXTENT).setVersion(), "the set is its coordinator's alone");
        assertEquals(List.of(VOLUME), replanned(1));
        assertEquals(new Usage(1, GIB), usage(3));
        assertEquals(0, look(2 + GRACE), "nothing goes before the new one is in sync");
        addMember(NEW);
        assertEquals(1, look(3 + GRACE));
        assertEquals(List.of(A, NEW), row(EXTENT).mirrors());
        assertEquals(List.of(), row(EXTENT).retiring());
        assertEquals(Usage.NONE, usage(2));
        assertEquals(List.of(), replanned(1));
        assertEquals(0, look(4 + GRACE));
    }

    @Test
    void oneThatReturnsFirstStaysAndTheUnfinishedCopyGoes() {
        expire(2);
        removeMember(B);
        look(1);
        look(1 + GRACE);
        revive(2);
        look(2 + GRACE);
        assertEquals(List.of(), row(EXTENT).retiring(), "whichever is first");
        addMember(B);
        look(3 + GRACE);
        assertEquals(List.of(A, B), row(EXTENT).mirrors());
        assertEquals(Usage.NONE, usage(3));
    }

    @Test
    void aDrainedServersMirrorStaysAMemberUntilItsCoordinatorTakesItOut() {
        drainServer(2);
        assertEquals(1, look(1));
        assertEquals(List.of(A, B, NEW), row(EXTENT).mirrors());
        assertEquals(List.of(B), row(EXTENT).retiring());
        addMember(NEW);
        assertEquals(0, look(2), "a member is never dropped");
        removeMember(B);
        assertEquals(1, look(3));
        assertEquals(List.of(A, NEW), row(EXTENT).mirrors());
        assertEquals(Usage.NONE, usage(2));
    }

    @Test
    void aPlanNeverDropsAMemberThatJoinedMeanwhile() {
        drainServer(2);
        look(1);
        addMember(NEW);
        removeMember(B);
        Command drop = repairs.due(tables, LeaderView.NOTHING, 2).getFirst();
        addMember(B);
        assertEquals(true, catalog.submit(drop) instanceof Answer.Rejected);
        assertEquals(List.of(A, B, NEW), row(EXTENT).mirrors());
    }

    /** If the last in-sync mirror is lost too, an override needs this one (P6). */
    @Test
    void theMirrorThatWasInSyncOnceOutlivesUnfinishedCopies() {
        catalog.submit(register(4, 1));
        catalog.submit(register(5, 1));
        removeMember(B);
        for (int n = 2; n <= 4; n++) {
            drainServer(n);
            assertEquals(1, look(n));
        }
        assertEquals(List.of(A, B, NEW, new MirrorId(5)), row(EXTENT).mirrors());
    }

    @Test
    void whereThereIsNoPlaceNothingMoves() {
        expire(3);
        drainServer(2);
        assertEquals(0, look(1));
        assertEquals(List.of(), row(EXTENT).retiring());
    }

    @Test
    void aDrainedServerGetsNoNewMirrorAndADrainOutlivesARestart() {
        drainServer(3);
        catalog.submit(register(3, 2));
        addVolume("other", GIB, 2);
        assertEquals(Usage.NONE, usage(3));
        assertEquals(true, serverRow(3).draining());
    }
}
