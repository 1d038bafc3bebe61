package io.ashlar.ops.replication;

import static io.ashlar.ops.testing.Failures.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.RoleChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Transfers to a simulated replica whose device has room for only a few blocks. */
class ReplicaSpaceTest extends OnTwoSites {
    private static final Command DELETE_FOR_SPACE =
            new Command.ConfigureDeletion(DeletionSettings.of(Optional.empty(), true));

    private int capacity = 8;

    ReplicaSpaceTest() {
        write(primary, 1, 0, 1, 2, 3, 4, 5);
        replica.discover(primary.served());
    }

    /** Runs the replica's runner, and returns whether it reaches the goal. */
    private boolean reaches(BooleanSupplier goal) {
        GroupWorker worker = replica.worker(primary.served(), 1);
        for (int steps = 0; steps < 100 && !goal.getAsBoolean(); steps++) {
            millis += 1000;
            assertTrue(replica.reportSpace(capacity) <= capacity, "the device is overfull");
            try {
                worker.step();
            } catch (StorageException e) {
                assertNotEquals(ErrorCode.CORRUPT, e.code());
            }
            List.of(primary, replica).forEach(ModelSite::settle);
        }
        return goal.getAsBoolean();
    }

    private boolean catchesUp() {
        return reaches(
                () -> replica.state().isAtBase() && replica.content().equals(primary.content()));
    }

    @Test
    void aFirstTransferEndsAfterAPowerCut() {
        assertTrue(reaches(() -> replica.content().getFirst().get(4) == 1));
        replica.disks().getFirst().cutPower();

        assertTrue(catchesUp());
    }

    @Test
    void changesNeedTheirSpaceOnlyOnce() {
        assertTrue(catchesUp());
        write(primary, 2, 0, 1);

        assertTrue(catchesUp());
    }

    @Test
    void aForcedPromotionUndoesATransferInTheSameSpace() {
        assertTrue(catchesUp());
        List<List<Integer>> point = replica.content();
        write(primary, 2, 0, 1);
        assertTrue(reaches(() -> replica.content().equals(primary.content())));

        replica.changeRole(RoleChange.FORCE_PROMOTE);

        assertTrue(reaches(() -> replica.state().role() == GroupRole.PRIMARY));
        assertEquals(point, replica.content());
    }

    /** Fills the replica with three points, of which the older two keep two blocks each. */
    private List<ReplicationPoint> fillWithPoints() {
        capacity = 10;
        replica.accept(
                new Command.ConfigureReplication(ModelSite.GROUP, ReplicationSettings.DEFAULT));
        for (int value = 2; value <= 4; value++) {
            assertTrue(catchesUp());
            write(primary, value, 0, 1);
        }
        return replica.state().points();
    }

    @Test
    void onlyTheOldestPointMakesRoomForANewOne() {
        replica.accept(DELETE_FOR_SPACE);
        List<ReplicationPoint> before = fillWithPoints();
        assertTrue(reaches(() -> replica.state().points().size() == 2));
        // The device has not reported the freed space yet.
        assertFails("no room", () -> cycle(replica, primary));

        assertTrue(catchesUp());
        assertEquals(before.subList(1, 3), replica.state().points().subList(0, 2));
    }

    @Test
    void noPointGoesIfTheTransferWouldStillNotFit() {
        replica.accept(DELETE_FOR_SPACE);
        List<ReplicationPoint> before = fillWithPoints();
        write(primary, 9, 0, 1, 2, 3, 4);

        assertFalse(catchesUp());
        assertEquals(before, replica.state().points());
    }

    @Test
    void noPointGoesByDefault() {
        List<ReplicationPoint> before = fillWithPoints();

        assertFalse(catchesUp());
        assertEquals(before, replica.state().points());
        assertNames("--keep", replica.group().status().failure());
    }

    @Test
    void aCompressedReplicaReservesTheSizeAfterCompression() {
        long size = 16 << 20;
        replica.accept(
                new Command.CreateVolume(new UUID(7, 7), "text", size, 0, new VolumePolicy(1, 1)));
        VolumeRow volume =
                replica.volume("text").volume().withLabels(Map.of(VolumeCompression.LABEL, "zstd"));
        PointReader text =
                new PointReader() {
                    @Override
                    public ChangeList changes(Optional<String> since, long from) {
                        return new ChangeList(
                                List.of(new ChangedRange(0, size, true)), ChangeList.END);
                    }

                    @Override
                    public byte[] read(List<ChangedRange> ranges) {
                        return "a".repeat(ranges.size() * Blocks.SIZE).getBytes(UTF_8);
                    }
                };
        PointSide source =
                new PointSide(
                        _ -> text,
                        new PointMarks(1, 1, List.of("mark"), List.of(size)),
                        Optional.empty());
        PointCopy copy =
                new PointCopy(
                        source,
                        Optional.empty(),
                        List.of(ChangeList.NONE),
                        List.of(volume),
                        replica);

        long reserved =
                copy.plan(Optional.empty()).orElseThrow().reserved().getFirst().totalBytes();

        assertTrue(reserved < size / 2, reserved + " bytes");
    }
}
