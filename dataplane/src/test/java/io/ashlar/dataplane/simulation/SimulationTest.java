package io.ashlar.dataplane.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs a short, fixed set of seeds. {@code ops/simulate} runs more. */
final class SimulationTest {

    private static final int SEEDS = 130;

    @Test
    void keepsEveryPromiseUnderFaults() {
        long answers = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation.Outcome outcome = Simulation.run(seed, BugInjector.NONE);
            assertEquals(List.of(), List.copyOf(outcome.trace()), outcome::report);
            answers += outcome.answers();
        }
        assertTrue(answers > 100L * SEEDS, "too few requests were made: " + answers);
    }

    @Test
    void keepsEveryPromiseToMultipathHosts() {
        for (long seed = MultipathHost.FIRST_SEED; seed < MultipathHost.FIRST_SEED + 75; seed++) {
            if (MultipathHost.isHost(seed, 0)) {
                assertClean(seed);
            }
        }
    }

    @Test
    void keepsEveryPromiseWhileResyncsTakeTurns() {
        for (long seed = LargeExtents.FIRST_SEED; seed < LargeExtents.FIRST_SEED + 44; seed++) {
            if (LargeExtents.happenIn(seed)) {
                assertClean(seed);
            }
        }
    }

    @Test
    void keepsEveryPromiseWhileDevicesAreMarkedAsSlow() {
        for (long seed = SlowDisks.FIRST_SEED; seed < SlowDisks.FIRST_SEED + 140; seed++) {
            if (SlowDisks.happenIn(seed)) {
                assertClean(seed);
            }
        }
    }

    @Test
    void keepsEveryPromiseWhileServersAreImpaired() {
        for (long seed = ImpairedServers.FIRST_SEED;
                seed < ImpairedServers.FIRST_SEED + 260;
                seed++) {
            if (ImpairedServers.happenIn(seed)) {
                assertClean(seed);
            }
        }
    }

    /** A frozen server reads the flush when the client already has its next connection. */
    @Test
    void aFlushCountsForTheConnectionThatCarriedIt() {
        assertClean(5_300_192_271L, BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** A drain that is undone leaves a surplus mirror, which is in sync before a move's target. */
    @Test
    void aMoveMayEndOnTheMirrorOfAnUndoneDrain() {
        assertClean(2_026_726_249L);
    }

    /** The target of a move is full, and becomes a further mirror of the volume. */
    @Test
    void aMoveEndsWhenTheNumberOfMirrorsIsRaised() {
        assertClean(26_682_539);
    }

    /** The mirror is removed for the fourth time just after the faults end, and waits for 32 s. */
    @Test
    void aMirrorThatWasOftenSlowJoinsAfterItsBackoff() {
        assertClean(416_536_212);
    }

    /** A mirror returns again and again, while the clients are never idle. */
    @Test
    void aLaterResyncCopiesWhileClientsAreActive() {
        assertClean(2_190_426_425L, BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** A target lacks a lost version, gets it from a returning mirror, and is resynced again. */
    @Test
    void aSecondResyncKeepsAVersionThatItsTargetHasGained() {
        assertClean(1_912_217_891, BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** The outage begins after the lease was released, and before the successor has it. */
    @Test
    void theOldCoordinatorServesWhileItsSuccessorWaitsForMetadata() {
        assertClean(480, BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** The other member is lost, so the takeover waits until the operator keeps this one. */
    @Test
    void anOverrideKeepsAMemberWhoseRollbackWasNotDetected() {
        assertClean(5_114_450, BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** A mirror is dropped while a fence waits, and a later epoch creates it again. */
    @Test
    void aDroppedMirrorDoesNotAdmitItsPendingFence() {
        assertClean(5_123_578);
    }

    /** A delayed request gives a lease to a lost server. No override affects that volume. */
    @Test
    void lostServersReturnWhileACoordinatorServesWithoutItsLease() {
        assertClean(9_145_312);
    }

    /** The copy rate allows one page per second, and snapshots are deleted almost as often. */
    @Test
    void aSlowResyncEndsWhileSnapshotsAreDeleted() {
        assertClean(9_195_994);
    }

    /** The outage interrupts a handover, and a third server then takes the lease for a snapshot. */
    @Test
    void clientsFindAThirdServerThatTakesTheLeaseDuringAHandover() {
        assertClean(12_418_700, BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** The device is full and then fails, while its mirror is in sync. */
    @Test
    void aFailedDeviceThatWasFullDoesNotStopWrites() {
        assertClean(778_734);
    }

    /** A client writes on an attachment that was lost while its volume had too few copies. */
    @Test
    void aLostAttachmentAnswersNothing() {
        assertClean(789_757);
    }

    /** A delayed request gives a server the lease of an idle volume, whose mirror loses power. */
    @Test
    void anUnusedLeaseDoesNotPreventAResync() {
        assertClean(741_220_269);
    }

    /** After a power cut, a process wants a lease before its registration is recorded. */
    @Test
    void anEarlyRequestForALeaseKeepsTheRecordOfAnIdleExtent() {
        assertClean(220);
        assertClean(300);
    }

    /** The target received an old version, which the members then lost. */
    @Test
    void aResyncThatBeginsAgainKeepsTheLastCopyOfAVersion() {
        assertClean(731_906_579L);
    }

    @Test
    void runsASeedTheSameWayEveryTime() {
        Simulation.Outcome once = Simulation.run(7, BugInjector.NONE);
        Simulation.Outcome again = Simulation.run(7, BugInjector.NONE);
        assertEquals(once, again);
    }

    private static void assertClean(long seed) {
        assertClean(seed, BugInjector.NONE);
    }

    private static void assertClean(long seed, BugInjector injector) {
        Simulation.Outcome outcome = Simulation.run(seed, injector);
        assertTrue(outcome.clean(), outcome::report);
    }
}
