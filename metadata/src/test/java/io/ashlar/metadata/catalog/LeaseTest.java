package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.model.Holder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseTest extends CatalogFixture {

    private VolumeId volume = new VolumeId(1);

    @BeforeEach
    void makeAVolume() {
        registerServers(2);
        volume = addVolume("db", GIB, 2).volume().id();
    }

    private Answer acquire(Holder holder) {
        return catalog.submit(new Command.AcquireLease(volume, holder, false));
    }

    private static void assertGranted(long epoch, Answer answer) {
        assertEquals(epoch, assertInstanceOf(Answer.LeaseGranted.class, answer).epoch());
    }

    @Test
    void grantsAFreeVolumeInTheNextEpochAndRepeatsTheGrantToItsHolder() {
        assertGranted(1, acquire(holder(1, 1)));
        assertGranted(1, acquire(holder(1, 1)));
    }

    @Test
    void refusesAHeldVolumeAndSaysWhereItsClientsAre() {
        acquire(holder(1, 1));
        String message = refused(ErrorCode.HELD, acquireLease(volume, 2));
        assertContains(message, "server-1", "127.0.0.1:10801");
    }

    @Test
    void grantsTheVolumeOfAnExpiredServerUntilItReturns() {
        acquire(holder(1, 1));
        expire(1);
        assertGranted(2, acquire(holder(2, 1)));
        revive(1);
        assertEquals(ErrorCode.HELD, refusal(acquire(holder(1, 1))));
    }

    @Test
    void grantsAnotherProcessOfTheSameServerTheNextEpoch() {
        acquire(holder(1, 1));
        catalog.submit(register(1, 2));
        assertGranted(2, acquire(holder(1, 2)));
    }

    @Test
    void aRestartFreesTheLeasesOfTheEarlierProcess() {
        acquire(holder(1, 1));
        catalog.submit(register(1, 2));
        assertGranted(2, acquire(holder(2, 1)));
    }

    @Test
    void refusesAProcessThatIsNotTheRegisteredOne() {
        catalog.submit(register(1, 2));
        assertEquals(ErrorCode.CONFLICT, refusal(acquire(holder(1, 1))));
        assertEquals(ErrorCode.NOT_FOUND, refusal(acquire(holder(9, 1))));
    }

    @Test
    void grantsByForceAgainstALiveHolder() {
        acquire(holder(1, 1));
        assertGranted(2, catalog.submit(new Command.AcquireLease(volume, holder(2, 1), true)));
    }

    @Test
    void releasesOnceAndAnswersARepetitionAlike() {
        acquire(holder(1, 1));
        Command release = releaseLease(volume, 1, 1);
        done(release);
        done(release);
        assertGranted(2, acquire(holder(2, 1)));
        refused(ErrorCode.CONFLICT, release);
    }

    @Test
    void grantsOneEpochOnceHoweverManyPlansThereAre() {
        Event one = new Event.LeaseGranted(volume, 0, holder(1, 1), LeaseBasis.FREE);
        Event two = new Event.LeaseGranted(volume, 0, holder(2, 1), LeaseBasis.FREE);
        Event forced = new Event.LeaseGranted(volume, 0, holder(2, 1), LeaseBasis.FORCED);
        assertInstanceOf(Outcome.Applied.class, Applier.apply(tables, one));
        assertInstanceOf(Stale.class, Applier.apply(tables, two));
        assertInstanceOf(Stale.class, Applier.apply(tables, forced));
    }

    @Test
    void doesNotGrantAnExpiredHoldersVolumeIfItReturnedMeanwhile() {
        acquire(holder(1, 1));
        expire(1);
        Plan plan = Planner.plan(tables, LeaderView.NOTHING, acquireLease(volume, 2));
        revive(1);
        assertInstanceOf(Stale.class, Applier.apply(tables, eventOf(plan)));
    }
}
