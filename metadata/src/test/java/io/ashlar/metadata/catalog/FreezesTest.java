package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Freeze;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.SnapshotRow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks the steps of the freeze for a snapshot, and what a snapshot may claim. */
class FreezesTest extends CatalogFixture {
    private static final UUID BOOT = new UUID(1, 2);

    private final Schedules leader = new Schedules();
    private final VolumeId db;

    FreezesTest() {
        now = 5;
        startServers(3);
        db = addVolume("db", 1 << 30, 3).volume().id();
        take("web", false);
    }

    private void take(String host, boolean migration) {
        UUID machine = new UUID(0, host.hashCode());
        accepted(
                new Command.TakeVolume(
                        db, new Opener(host, machine, BOOT, "qemu", machine, "vm"), migration));
    }

    private static Command step(SnapshotRow row, Consistency next) {
        return new Command.RecordFreeze(row.volume(), row.id(), next, "");
    }

    private Consistency consistency(SnapshotRow row) {
        return tables.snapshots().require(row.key()).consistency();
    }

    private List<Freeze> requests() {
        return ((Answer.Freezes) catalog.ask(new Query.ListFreezes())).freezes();
    }

    private void poll(int seconds) {
        leader.due(tables, now, Duration.ofSeconds(seconds).toNanos()).forEach(this::accepted);
    }

    private List<String> notices() {
        return tables.news().rows().stream()
                .filter(row -> row.kind() == NewsKind.FREEZE_FAILED)
                .map(NewsRow::text)
                .toList();
    }

    @Test
    void aSnapshotIsConsistentOnlyIfItWasTakenBetweenTheOwnersTwoReports() {
        SnapshotRow row = plannedSnapshot("db", "s");
        assertEquals(List.of(new Freeze(BOOT, "db:1", db, row.id(), row.id())), requests());
        refused(ErrorCode.CONFLICT, step(row, Consistency.FILE_SYSTEM));

        accepted(step(row, Consistency.FROZEN));
        assertEquals(List.of(), requests());
        refused(ErrorCode.CONFLICT, step(row, Consistency.FROZEN));
        refused(ErrorCode.CONFLICT, step(row, Consistency.FILE_SYSTEM));

        forceLease(db, 1);
        takeAt(row, 1);
        assertEquals("crash", consistency(row).text());
        accepted(step(row, Consistency.FILE_SYSTEM));
        refused(ErrorCode.CONFLICT, step(row, Consistency.CRASH));
        assertEquals(
                Consistency.FILE_SYSTEM, imported().snapshots().require(row.key()).consistency());
        assertEquals(List.of(), notices());
    }

    @Test
    void aSnapshotDoesNotWaitLongForASilentOwner() {
        SnapshotRow row = plannedSnapshot("db", "s");
        poll(0);
        poll(19);
        assertEquals(Consistency.REQUESTED, consistency(row));

        poll(20);
        assertEquals(Consistency.CRASH, consistency(row));
        assertEquals(List.of("machine 'web' has not frozen the volume within 20 s"), notices());
        refused(ErrorCode.CONFLICT, step(row, Consistency.FROZEN));
    }

    @Test
    void aSnapshotDoesNotWaitForAnOwnerThatHasLeft() {
        SnapshotRow row = plannedSnapshot("db", "s");
        accepted(new Command.UnpublishVolume("db", "", 0));
        poll(0);

        assertEquals(Consistency.CRASH, consistency(row));
        assertEquals(List.of(), notices());
    }

    @Test
    void nobodyIsAskedDuringAMigration() {
        take("mail", true);

        assertEquals(Consistency.CRASH, plannedSnapshot("db", "s").consistency());
    }

    @Test
    void aMigrationWaitsForAFreeze() {
        accepted(step(plannedSnapshot("db", "s"), Consistency.FROZEN));

        refused(
                ErrorCode.UNAVAILABLE,
                new Command.TakeVolume(
                        db, new Opener("mail", BOOT, BOOT, "qemu", BOOT, "vm"), true));
    }

    @Test
    void aLabelTurnsFreezesOff() {
        accepted(new Command.SetLabels("db", Map.of("freeze", "off"), Set.of()));

        assertEquals(Consistency.CRASH, plannedSnapshot("db", "s").consistency());
    }
}
