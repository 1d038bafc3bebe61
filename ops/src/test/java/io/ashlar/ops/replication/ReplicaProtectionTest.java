package io.ashlar.ops.replication;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One of two simulated clusters loses data. */
class ReplicaProtectionTest extends OnTwoSites {

    private final GroupWorker worker = replica.worker(primary.served(), 8);
    private int value;

    @BeforeEach
    void replicate() {
        IntStream.range(0, 6).forEach(this::write);
        assertEquals("", replica.discover(primary.served()));
        cycle();
    }

    private static ModelSite.Disk log(ModelSite site) {
        return site.disks().getLast();
    }

    private void write(int block) {
        log(primary).write(ModelSite.CLIENT, (long) block * Blocks.SIZE, ++value);
    }

    /** The servers report only when the runner waits, so that it meets outdated reports. */
    private void cycle() {
        GroupWorker.Next next = GroupWorker.Next.NOW;
        for (int steps = 0; next != GroupWorker.Next.AFTER_PERIOD; steps++) {
            assertTrue(steps < 60, "the cycle does not end");
            millis += 1000;
            next = worker.step();
            for (ModelSite site : List.of(primary, replica)) {
                site.disks().forEach(disk -> disk.release(true));
                site.takeSnapshots();
                if (next != GroupWorker.Next.NOW) {
                    site.report();
                }
            }
        }
    }

    private void replicateFourPoints() {
        for (int i = 0; i < 4; i++) {
            write(0);
            cycle();
        }
        assertEquals(primary.content(), replica.content());
    }

    private String state() {
        return new ReplicationGroups(replica).get(ModelSite.GROUP).report().state();
    }

    private List<HoldRow> holds() {
        return replica.catalog.tables().table(Schema.HOLDS).rows();
    }

    private void releaseHolds() {
        holds().forEach(hold -> replica.accept(new Command.ReleaseHold(hold.id())));
    }

    private void move() {
        primary.changeRole(RoleChange.DEMOTE);
        replica.changeRole(RoleChange.PROMOTE);
        cycle();
    }

    private void assertKeepsThePointBefore(Runnable loss) {
        List<SnapshotRow> point = replica.snapshots();
        loss.run();
        replicateFourPoints();
        assertTrue(replica.snapshots().containsAll(point), "the point has expired");
        assertEquals(
                point.stream().map(SnapshotRow::key).toList(),
                holds().stream().map(HoldRow::snapshot).toList());

        releaseHolds();
        replicateFourPoints();
        assertTrue(Collections.disjoint(replica.snapshots(), point));
        assertEquals(List.of(), holds());
    }

    @Test
    void thePointBeforeAnOverrideStaysUntilItIsReleased() {
        assertKeepsThePointBefore(log(primary)::overrideWithZeros);
    }

    @Test
    void aRunnerThatFailsBetweenTwoHoldsPlacesTheRestLater() {
        assertKeepsThePointBefore(() -> {
            log(primary).overrideWithZeros();
            replica.afterCommand =
                    () -> {
                        if (!holds().isEmpty()) {
                            replica.afterCommand = () -> {};
                            throw new StorageException(ErrorCode.IO, "the reply was lost");
                        }
                    };
            assertFails("the reply was lost", this::cycle);
        });
    }

    @Test
    void aPointStaysThatLacksAnAddedVolume() {
        assertKeepsThePointBefore(() -> {
            log(primary).overrideWithZeros();
            primary.add("mail");
            assertEquals("", replica.discover(primary.served()));
        });
    }

    /** A planned promotion does that with older peers, and so does an override at the replica. */
    @Test
    void everySnapshotOfAKeptPointStaysWhenItsGroupDropsThePoint() {
        List<SnapshotRow> point = replica.snapshots();
        log(primary).overrideWithZeros();
        cycle();
        ReplicationRow row = replica.group();
        ReplicationState newestOnly =
                row.state().withPoints(List.of(row.state().points().getLast()));
        replica.accept(
                new Command.AdvanceReplication(
                        row.name(), row.id(), row.step(), newestOnly, row.status()));

        assertEquals(newestOnly, replica.state());
        assertTrue(replica.snapshots().containsAll(point), "a snapshot was deleted");
    }

    @Test
    void aKeptPointOutlivesAPromotionAndItsFirstVolume() {
        String point = replica.snapshots().getLast().name();
        Command delete = new Command.DeleteSnapshot(log(replica).row().name(), point);
        log(primary).overrideWithZeros();
        move();
        replica.accept(new Command.DeleteReplication(ModelSite.GROUP, false));
        replica.accept(new Command.DeleteVolume("data", /* force= */ true, /* snapshots= */ true));
        assertFails("before the primary was overridden", () -> replica.accept(delete));

        releaseHolds();
        replica.accept(delete);
    }

    @Test
    void thePointBeforeARollbackOfThePrimaryStays() {
        assertKeepsThePointBefore(() -> {
            ReplicationRow row = primary.group();
            ((Tables) primary.catalog.tables())
                    .table(Schema.REPLICATIONS)
                    .put(row.name(), row.with(ReplicationState.of(GroupRole.PRIMARY)));
        });
    }

    @Test
    void aPrimaryThatIsDemotedAfterItsRollbackDoesNotContinueFromTheLostPoint() {
        ReplicationRow image = primary.group();
        write(0);
        cycle();
        List<SnapshotRow> point = replica.snapshots();
        ((Tables) primary.catalog.tables()).table(Schema.REPLICATIONS).put(image.name(), image);

        primary.changeRole(RoleChange.DEMOTE);
        primary.takeSnapshots();
        cycle();

        assertEquals(primary.content(), replica.content());
        assertEquals(2, holds().size(), () -> "the lost point is not held: " + point);
    }

    @Test
    void aPointWithABlockThatThePrimaryHasLostStays() {
        assertKeepsThePointBefore(() -> {
            log(primary).corrupt(3);
            replicateFourPoints();
            write(3);
            primary.report();
        });
    }

    @Test
    void aPowerCutOfThePrimaryKeepsNoPoint() {
        write(1);
        log(primary).cutPower();
        replicateFourPoints();
        assertEquals(List.of(), holds());
    }

    /** A further step would call the lost cluster, and keep other promotions waiting. */
    @Test
    void theCycleOfAForcedPromotionEndsWithIt() {
        write(0);
        replica.afterCommand =
                () -> {
                    if (replica.state().content() == ReplicationState.Content.MIXED) {
                        replica.catalog.submit(
                                new Command.ChangeRole(ModelSite.GROUP, RoleChange.FORCE_PROMOTE));
                    }
                };
        cycle();

        assertEquals(GroupRole.PRIMARY, replica.state().role());
        assertFalse(primary.group().isSplit(), "the former primary was called");
    }

    @Test
    void onlyTheBadBlocksAreFetchedFromAnIdlePrimary() {
        log(replica).corrupt(1);
        log(replica).corrupt(5);
        assertEquals("damaged", state());
        cycle();
        assertFalse(log(replica).isDamaged());
        assertEquals(primary.content(), replica.content());
        assertEquals(2 * Blocks.SIZE, replica.group().status().lastBytes());
        assertEquals("ok", state());
    }

    @Test
    void aPlannedMoveFirstRepairsAReplicaThatHasTheFinalPoint() {
        primary.changeRole(RoleChange.DEMOTE);
        cycle();
        log(replica).corrupt(1);
        move();
        assertEquals(GroupRole.PRIMARY, replica.state().role());
        assertFalse(log(replica).isDamaged());
        assertEquals(primary.content(), replica.content());
    }

    @Test
    void aBlockThatBothSitesHaveLostStopsAMoveButNotReplication() {
        log(primary).corrupt(3);
        log(replica).corrupt(3);
        replicateFourPoints();
        assertEquals("damaged", state());

        assertFails("the replica is damaged", this::move);
        assertEquals(GroupRole.REPLICA, replica.state().role());
        assertEquals(GroupRole.DEMOTED, primary.state().role());
    }
}
