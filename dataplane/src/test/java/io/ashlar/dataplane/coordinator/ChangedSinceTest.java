package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.NewBeginning;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.codec.RowMessages;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the metadata's verdict on snapshot marks with an extent's complete journal. */
class ChangedSinceTest {

    private static final VolumeId VOLUME = new VolumeId(1);
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final List<MirrorId> MIRRORS = List.of(new MirrorId(1), new MirrorId(2));

    private final MemoryTables tables = new MemoryTables();

    /** The change with seq n is at index n - 1. */
    private final List<Position> journal = new ArrayList<>();

    private long epoch;

    @BeforeEach
    void create() {
        put(ExtentRow.born(EXTENT, VOLUME, 0, MIRRORS));
        activate(0, false);
    }

    private ExtentRow row() {
        return RowMessages.fromBytes(
                "test",
                ExtentRow.class,
                RowMessages.toBytes(ExtentRow.class, tables.extents().get(EXTENT).orElseThrow()));
    }

    private void put(ExtentRow row) {
        tables.put(Schema.EXTENTS, EXTENT, row);
    }

    /** Begins an epoch behind the first {@code kept} changes. */
    private void activate(int kept, boolean lossy) {
        journal.subList(kept, journal.size()).clear();
        Lease lease = new Lease(++epoch, Optional.empty());
        tables.put(
                Schema.VOLUMES,
                VOLUME,
                TestValues.volume(row(), 1 << 20, new VolumePolicy(2, 1)).withLease(lease));
        Command.MemberChange activated =
                new Command.Activate(
                        EXTENT, epoch, row().setVersion(), row().inSync(), kept + 1, lossy);
        Applier.apply(tables, new Event.MembersChanged(List.of(activated)));
        assertEquals(epoch, row().history().getLast().epoch());
    }

    private Position write(int changes) {
        for (int i = 0; i < changes; i++) {
            journal.add(new Position(epoch, journal.size() + 1));
        }
        return journal.getLast();
    }

    private void takeOver(int times) {
        for (int i = 0; i < times; i++) {
            activate(journal.size(), false);
            write(1);
        }
    }

    private boolean survived(Position mark) {
        return ChangedSince.survived(mark, row());
    }

    private boolean inJournal(Position mark) {
        return mark.seq() <= journal.size() && journal.get((int) mark.seq() - 1).equals(mark);
    }

    @Test
    void marksOutliveAPowerCutAndFiftyTakeovers() {
        Position before = write(10);
        Position lost = write(10);
        activate(15, true);
        Position after = write(10);
        takeOver(50);

        assertTrue(survived(before));
        assertFalse(survived(lost));
        assertTrue(survived(after));
    }

    @Test
    void afterALossThatAnEarlierVersionAppliedOnlyNewMarksLast() {
        Position before = write(10);
        Position lost = write(10);
        activate(15, true);
        put(row().withLosses(LossHistory.NONE));
        takeOver(1);
        Position after = write(10);
        assertFalse(survived(before), "the place of the loss is not recorded");

        takeOver(50);

        assertFalse(survived(before));
        assertFalse(survived(lost));
        assertTrue(survived(after));
    }

    @Test
    void importedTablesDoNotCoverTheTimeAfterTheirExport() {
        activate(0, true);
        write(10);
        TableRow exported = new TableRow.Extent(row());
        Position lost = write(10);
        activate(15, true);
        write(10);

        importRow(exported);
        takeOver(50);

        assertFalse(survived(lost));
    }

    @Test
    void aMarkFromBeforeAnImportIsNotTrustedEvenIfTheExportKnowsNoLoss() {
        TableRow exported = new TableRow.Extent(row());
        Position lost = write(10);
        activate(5, true);
        write(10);

        importRow(exported);
        takeOver(1);

        assertFalse(survived(lost));
        assertTrue(survived(write(1)));
    }

    private void importRow(TableRow exported) {
        epoch = 1_800_000_000;
        put(((TableRow.Extent) new NewBeginning(epoch).of(exported)).row());
    }

    @Test
    void aRollbackThatNoActivationReportedCountsWhileTheEpochHistoryShowsIt() {
        activate(0, true);
        Position lost = write(10);
        activate(5, false);

        assertFalse(survived(lost));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMarkWhoseChangesWereLostNeverSurvives(boolean mixedVersions) {
        int rescued = 0;
        int refused = 0;
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            journal.clear();
            put(ExtentRow.born(EXTENT, VOLUME, 0, MIRRORS));
            activate(0, false);
            List<Position> marks = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                if (random.nextInt(4) > 0) {
                    marks.add(write(1 + random.nextInt(5)));
                }
                nextEpoch(random, 5 + seed);
                if (mixedVersions && random.nextInt(30) == 0) {
                    put(row().withLosses(LossHistory.NONE));
                }
                ExtentRow row = row();
                ExtentRow unrecorded = row.withLosses(LossHistory.NONE);
                assertTrue(row.losses().starts().size() <= LossHistory.MOST);
                boolean exact = !mixedVersions && row.lossyActivations() <= LossHistory.MOST;
                for (Position mark : marks) {
                    boolean survived = ChangedSince.survived(mark, row);
                    if (survived || exact) {
                        assertEquals(inJournal(mark), survived, mark::toString);
                    }
                    refused += inJournal(mark) ? 0 : 1;
                    rescued += survived && !ChangedSince.survived(mark, unrecorded) ? 1 : 0;
                }
            }
        }
        assertTrue(rescued > 1000 && refused > 1000, rescued + " rescued, " + refused + " lost");
    }

    /** One epoch in {@code oneIn} loses changes, by a power failure or an override. */
    private void nextEpoch(Random random, int oneIn) {
        if (random.nextInt(oneIn) > 0) {
            activate(journal.size(), false);
            return;
        }
        boolean override = random.nextInt(4) == 0;
        if (override) {
            put(
                    row().withOverride(
                                    new OverrideRecord(
                                            epoch + 1,
                                            row().setVersion(),
                                            row().inSync(),
                                            List.of(),
                                            "op",
                                            "test",
                                            0)));
        }
        int lost = random.nextInt(random.nextInt(5) == 0 ? 200 : 12);
        activate(Math.max(0, journal.size() - lost), !override);
    }
}
