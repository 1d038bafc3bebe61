package io.ashlar.ops.volume.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.dataplane.store.log.LogOptions;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.ops.machine.ExportReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Volume 5 is a clone of snapshot 4 of volume 3, which is a clone of snapshot 2 of volume 1. */
final class CloneExportTest {

    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final int BLOCKS = 6;

    @TempDir private Path directory;
    private boolean add;
    private boolean noClones;

    @BeforeEach
    void twoDevices() throws IOException {
        try (LogStore store = device("far")) {
            mirror(store, 1, Optional.of(Lineage.NONE), data(0, 5, 1), cut(2), data(0, 6, 9));
        }
        try (LogStore store = device("near")) {
            mirror(
                    store,
                    3,
                    Optional.of(new Lineage(1, 2, 1, 4).withOriginCut(1, new Position(1, 2))),
                    data(1, 1, 3),
                    cut(4),
                    data(0, 6, 9));
            Change trim = new Change.Zero(new BlockRange(3, 1), true);
            mirror(
                    store,
                    5,
                    Optional.of(
                            new Lineage(3, 4, 2, Long.MAX_VALUE)
                                    .withOriginCut(1, new Position(1, 2))),
                    data(2, 1, 5),
                    trim);
            // Earlier versions wrote labels without a lineage.
            mirror(store, 5, Optional.empty());
            mirror(store, 6, Optional.empty(), data(0, 1, 6));
        }
    }

    private LogStore device(String name) throws IOException {
        Path path = Files.createDirectory(directory.resolve(name));
        DeviceFormat.format(
                path, new DeviceId(UUID.randomUUID()), CLUSTER, ByteSize.parse("32MiB"));
        return LogStore.open(path, CLUSTER, LogOptions.DEFAULT);
    }

    private static Change data(int first, int count, int value) {
        byte[] bytes = new byte[count * Blocks.SIZE];
        Arrays.fill(bytes, (byte) value);
        return new Change.Data(new BlockRange(first, count), Payload.of(bytes));
    }

    private static Change cut(long snapshot) {
        return new Change.Snapshot(new SnapshotId(snapshot));
    }

    private static void mirror(
            LogStore store, long id, Optional<Lineage> lineage, Change... changes) {
        mirror(store, id, label(id, 0, 1).withLineage(lineage), 1, changes);
    }

    private static MirrorLabel label(long volume, int index, int extents) {
        return new MirrorLabel(
                CLUSTER,
                new VolumeId(volume),
                "v" + volume,
                (long) extents * BLOCKS * Blocks.SIZE,
                new ExtentId(volume + 100L * index),
                index,
                BLOCKS,
                Optional.empty(),
                Optional.empty());
    }

    private static void mirror(
            LogStore store, long id, MirrorLabel label, long epoch, Change... changes) {
        submit(store, id, new StoreRequest.Create(label));
        submit(store, id, inSync(id));
        for (int i = 0; i < changes.length; i++) {
            submit(
                    store,
                    id,
                    new StoreRequest.Append(
                            new JournalRecord.Write(new Position(epoch, i + 1), changes[i], 0)));
        }
    }

    private static StoreRequest inSync(long member) {
        Roster roster = new Roster(1, List.of(new MirrorId(member)), List.of());
        return new StoreRequest.Persist(new Standing(0, false, 0, roster));
    }

    private static void submit(LogStore store, long mirror, StoreRequest request) {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        store.submit(new MirrorId(mirror), request, answer::complete);
        assertInstanceOf(StoreAnswer.Done.class, answer.join());
    }

    private ExportReport export(String volume, String... devices) {
        return export(export -> export.volume(volume, Optional.empty()), devices);
    }

    private ExportReport export(Function<MirrorExport, ExportReport> what, String... devices) {
        List<DeviceInspector> open =
                Stream.of(devices).map(directory::resolve).map(DeviceInspector::open).toList();
        try {
            return what.apply(
                    new MirrorExport(
                            open, directory.resolve("image"), add, noClones, MasterKeys.NONE));
        } finally {
            open.forEach(DeviceInspector::close);
        }
    }

    /** The first byte of each block. */
    private String image() throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve("image"));
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < bytes.length; at += Blocks.SIZE) {
            text.append(bytes[at]);
        }
        return text.toString();
    }

    @Test
    void inheritedBlocksComeFromEachOriginAsItsSnapshotHasThem() throws IOException {
        ExportReport report = export("v5", "near", "far");

        assertEquals("135010", image());
        assertTrue(report.whole());
        assertFalse(report.originUnknown());
    }

    @Test
    void anOriginOnAnotherDeviceIsNamedAndTheImageIsIncomplete() throws IOException {
        ExportReport report = export("v5", "near");

        assertEquals("035000", image());
        assertEquals(List.of(new ExportReport.MissingOrigin(0, 1, 2, 3)), report.missingOrigins());
        assertFalse(report.whole());
    }

    /** Volume 7 is a clone of snapshot 2, whose attempt on the device "far" was abandoned. */
    private void cloneOfASecondAttempt(Lineage lineage) throws IOException {
        try (LogStore store = device("later")) {
            mirror(
                    store,
                    11,
                    label(1, 0, 1).withLineage(Optional.of(Lineage.NONE)),
                    1,
                    data(0, 5, 1),
                    cut(2),
                    data(0, 5, 7),
                    cut(2));
        }
        try (LogStore store = device("clone")) {
            mirror(store, 7, Optional.of(lineage), data(1, 1, 3));
        }
    }

    @Test
    void anAbandonedSnapshotPointIsNotUsed() throws IOException {
        cloneOfASecondAttempt(
                new Lineage(1, 2, 1, Long.MAX_VALUE).withOriginCut(1, new Position(1, 4)));

        assertTrue(export("v7", "clone", "far", "later").whole());
        assertEquals("737770", image());
    }

    @Test
    void anAbandonedSnapshotPointIsNotUsedEvenIfNoDeviceHasTheFinalOne() throws IOException {
        cloneOfASecondAttempt(
                new Lineage(1, 2, 1, Long.MAX_VALUE).withOriginCut(1, new Position(1, 4)));

        ExportReport report = export("v7", "clone", "far");

        assertEquals("030000", image());
        assertEquals(List.of(new ExportReport.MissingOrigin(0, 1, 2, 5)), report.missingOrigins());
        assertFalse(report.whole());
    }

    @Test
    void withoutThePositionOfTheSnapshotTheLatestPointIsUsedAndTheExportFails() throws IOException {
        cloneOfASecondAttempt(new Lineage(1, 2, 1, Long.MAX_VALUE));

        ExportReport report = export("v7", "clone", "far", "later");

        assertEquals("737770", image());
        assertTrue(report.originUnverified());
        assertFalse(report.whole());
    }

    /**
     * Exports the second extent of a clone of snapshot 8 of volume 7, whose first extent is here.
     */
    private ExportReport secondExtent(int originExtents, Position cut) throws IOException {
        try (LogStore store = device("grown")) {
            mirror(store, 7, label(7, 0, 2), 1, data(0, 6, 7), cut(8));
            Lineage lineage =
                    new Lineage(7, 8, 1, Long.MAX_VALUE).withOriginCut(originExtents, cut);
            mirror(store, 19, label(9, 1, 2).withLineage(Optional.of(lineage)), 1, data(0, 1, 5));
        }
        return export(export -> export.mirror(19, Optional.empty()), "grown");
    }

    @Test
    void anExtentBeyondTheSnapshotInheritsNothing() throws IOException {
        assertTrue(secondExtent(1, Position.START).whole());
        assertEquals("500000", image());
    }

    @Test
    void anExtentOfTheSnapshotThatNoDeviceHasIsAskedFor() throws IOException {
        assertEquals(
                List.of(new ExportReport.MissingOrigin(1, 7, 8, 5)),
                secondExtent(2, new Position(1, 2)).missingOrigins());
    }

    @Test
    void aLabelOfAnEarlierVersionNeedsTheWordThatItIsNoClone() throws IOException {
        ExportReport report = export("v6", "near");

        assertEquals("600000", image());
        assertFalse(report.whole());
        assertTrue(report.text().contains("--no-clones"), report.text());

        add = true;
        noClones = true;
        assertTrue(export("v6", "near").whole());
    }

    @Test
    void aMirrorThatIsOutOfSyncGivesNoWholeImage() {
        assertTrue(export("v1", "far").whole());
        try (LogStore store =
                LogStore.open(directory.resolve("far"), CLUSTER, LogOptions.DEFAULT)) {
            submit(store, 1, inSync(2));
        }
        add = true;
        assertFalse(export("v1", "far").whole());
    }

    @Test
    void aLogThatEndsAtADamagedRecordGivesNoWholeImage() throws IOException {
        Path log = directory.resolve("far").resolve("log");
        byte[] bytes = Files.readAllBytes(log);
        byte[] lastWrite = new byte[Blocks.SIZE];
        Arrays.fill(lastWrite, (byte) 9);
        int at = 0;
        while (!Arrays.equals(bytes, at, at + Blocks.SIZE, lastWrite, 0, Blocks.SIZE)) {
            at += Long.BYTES;
        }
        bytes[at - Long.BYTES] ^= 1; // in the record's body
        Files.write(log, bytes);

        assertFalse(export("v1", "far").whole());
        assertEquals("111110", image());
    }

    @Test
    void addingAMirrorClearsOlderDataWhereItWasTrimmed() throws IOException {
        export("v1", "far");
        add = true;

        assertTrue(export("v5", "near", "far").whole());
        assertEquals("13501", image().substring(0, 5));
    }

    @Test
    void anInterruptedExportLeavesNoImage() {
        Function<MirrorExport, ExportReport> interrupted =
                export -> {
                    Thread.currentThread().interrupt();
                    try {
                        return export.volume("v5", Optional.empty());
                    } finally {
                        Thread.interrupted();
                    }
                };

        assertThrows(StorageException.class, () -> export(interrupted, "near", "far"));

        assertFalse(Files.exists(directory.resolve("image")));
    }

    @Test
    void addingToAWorldReadableImageClosesIt() throws IOException {
        Path image = Files.createFile(directory.resolve("image"));
        Files.setAttribute(image, "unix:mode", 0644);
        add = true;

        export("v5", "near", "far");

        assertFalse(PrivateFiles.isOpen(image));
    }
}
