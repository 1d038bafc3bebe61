package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.newVolume;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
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
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A parent snapshot is kept exactly as long as its clones need it. */
class ClonesTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        startServers(3);
        catalog.submit(createVolume("db", 20 * GIB, 2));
        take("db", "monday");
    }

    /** Plans a snapshot, and takes it. */
    private SnapshotRow take(String volume, String name) {
        SnapshotRow planned = plannedSnapshot(volume, name);
        forceLease(planned.volume(), 1);
        takeAt(planned, 77);
        return planned;
    }

    private static Command.CloneSnapshot clone(
            String volume, String snapshot, String name, long size) {
        return new Command.CloneSnapshot(
                new UUID(0xC1, name.hashCode()),
                volume,
                snapshot,
                name,
                size,
                new VolumePolicy(2, 1));
    }

    private VolumeRow cloned(String volume, String snapshot, String name) {
        return volumeAfter(clone(volume, snapshot, name, 0));
    }

    @Test
    void aCloneIsAVolumeThatKnowsItsOrigin() {
        VolumeRow db = volume("db");
        VolumeRow test = cloned("db", "monday", "test");
        assertEquals(20 * GIB, test.sizeBytes());
        assertEquals(db.extentBytes(), test.extentBytes());
        SnapshotRow monday = tables.snapshots().rows().getFirst();
        assertEquals(Optional.of(new Origin(db.id(), monday.id(), 1)), test.origin());
        assertEquals(1, monday.references());
        assertEquals(test, cloned("db", "monday", "test"), "a repetition");
        assertEquals(2, tables.volumes().rows().size());
    }

    @Test
    void aCloneMayBeLargerAndNotSmaller() {
        VolumeRow large = volumeAfter(clone("db", "monday", "a", 30 * GIB));
        assertEquals(30 * GIB, large.sizeBytes());
        refused(ErrorCode.INVALID, clone("db", "monday", "b", 10 * GIB));
        refused(ErrorCode.ALREADY_EXISTS, clone("db", "monday", "db", 0));
        refused(ErrorCode.NOT_FOUND, clone("db", "sunday", "c", 0));
    }

    @Test
    void aSnapshotIsClonedOnceItIsTaken() {
        plannedSnapshot("db", "tuesday");
        refused(ErrorCode.CONFLICT, clone("db", "tuesday", "test", 0));
    }

    @Test
    void aDeletedSnapshotIsKeptUntilItsCloneIsFlattened() {
        VolumeRow test = cloned("db", "monday", "test");
        long epoch = forceLease(test.id(), 1);
        assertEquals(List.of(), replanned(1), "nobody wants it to copy");
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(
                new Answer.Snapshots(List.of()),
                catalog.ask(new Query.ListSnapshots("", Optional.empty(), 0)));
        refused(ErrorCode.NOT_FOUND, new Command.DeleteSnapshot("db", "monday"));
        refused(ErrorCode.NOT_FOUND, clone("db", "monday", "late", 0));
        assertEquals(1, tables.snapshots().rows().size());
        assertEquals(List.of(), replanned(1), "it shares the blocks");
        done(new Command.FlattenVolume(test.id()));
        assertEquals(List.of(test.id()), replanned(1));

        SnapshotRow again = plannedSnapshot("db", "monday");
        assertEquals(2, tables.snapshots().rows().size());

        refused(ErrorCode.CONFLICT, new Command.OriginCopied(test.id(), epoch - 1));
        done(new Command.OriginCopied(test.id(), epoch));
        done(new Command.OriginCopied(test.id(), epoch));
        assertEquals(Optional.empty(), volume("test").origin());
        assertFalse(volume("test").flattening());
        assertEquals(List.of(again), tables.snapshots().rows());
        assertEquals(List.of(again.volume()), replanned(1), "to take the new one");
    }

    @Test
    void aCloneNeedsItsOriginUntilAllItsMirrorsHaveWhatItCopied() {
        VolumeRow test = cloned("db", "monday", "test");
        long epoch = forceLease(test.id(), 1);
        ExtentId extent = test.extents().getFirst();
        List<MirrorId> mirrors = row(extent).mirrors();
        applied(new Command.Activate(extent, epoch, 1, List.of(mirrors.getFirst()), 1, false));
        refused(ErrorCode.CONFLICT, new Command.OriginCopied(test.id(), epoch));
    }

    @Test
    void aDeletedVolumeInUseIsReportedToItsCoordinator() {
        cloned("db", "monday", "test");
        VolumeId db = volume("db").id();
        long epoch = forceLease(db, 1);
        done(new Command.DeleteVolume("db", true, true).permanently());
        assertEquals(List.of(db), replanned(1));
        assertEquals(epoch, row(db).lease().epoch());
    }

    @Test
    void aCloneIsServedByAServerThatHasSaidThatItKnowsClones() {
        VolumeRow test = cloned("db", "monday", "test");
        catalog.submit(Cluster.register(2, 2)); // a new process, without a heartbeat yet
        Command acquire = new Command.AcquireLease(test.id(), holder(2, 2), false);
        refused(ErrorCode.UNAVAILABLE, acquire);
        catalog.ask(new Query.Heartbeat(server(2), 2, ABLE));
        assertInstanceOf(Answer.LeaseGranted.class, catalog.submit(acquire));
    }

    @Test
    void cloneChainsHaveABoundedDepth() {
        String parent = "db";
        for (int generation = 1; generation <= 16; generation++) {
            if (generation > 1) {
                take(parent, "monday");
            }
            parent = cloned(parent, "monday", "clone-" + generation).name();
        }
        take(parent, "monday");
        refused(ErrorCode.CONFLICT, clone(parent, "monday", "more", 0));
    }

    @Test
    void aDeletedCloneNeedsNothing() {
        cloned("db", "monday", "test");
        done(new Command.DeleteSnapshot("db", "monday"));
        done(new Command.DeleteVolume("test", true).permanently());
        assertEquals(List.of(), tables.snapshots().rows());
        assertEquals(List.of(volume("db")), tables.volumes().rows());
    }

    @Test
    void aDeletedVolumeIsThereForClonesOfItsSnapshots() {
        VolumeRow test = cloned("db", "monday", "test");
        done(new Command.DeleteVolume("db", true, true).permanently());
        assertEquals(List.of(test), list(new Query.ListVolumes()).volumes());
        assertEquals(2, tables.volumes().rows().size());
        VolumeRow other = volumeAfter(newVolume("db", GIB, new VolumePolicy(2, 1)));

        done(new Command.OriginCopied(test.id(), forceLease(test.id(), 1)));
        assertEquals(List.of(volume("test"), other), tables.volumes().rows());
        assertEquals(
                test.extents().size() + other.extents().size(), tables.extents().rows().size());
    }

    @Test
    void aSnapshotOfACloneInheritsToo() {
        VolumeRow test = cloned("db", "monday", "test");
        SnapshotRow fresh = take("test", "fresh");
        assertEquals(test.origin(), fresh.origin());
        done(new Command.OriginCopied(test.id(), forceLease(test.id(), 1)));
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(2, tables.snapshots().rows().size(), "'fresh' shows it");
        done(new Command.DeleteSnapshot("test", "fresh"));
        assertEquals(List.of(), tables.snapshots().rows());
    }

    @Test
    void aLongCloneChainIsFlattenedAutomatically() {
        String parent = "db";
        for (int generation = 1; generation <= 5; generation++) {
            if (generation > 1) {
                take(parent, "monday");
            }
            VolumeRow next = cloned(parent, "monday", "clone-" + generation);
            forceLease(next.id(), 1);
            assertEquals(generation, next.origin().orElseThrow().generation());
            parent = next.name();
        }
        assertEquals(List.of(volume("clone-5").id()), replanned(1));
    }

    @Test
    void anUnattachedCloneGetsACoordinatorWhenItMustCopy() {
        VolumeRow test = cloned("db", "monday", "test");
        assertTrue(neglected(1, 2, 3).isEmpty());

        done(new Command.FlattenVolume(test.id()));
        assertEquals(List.of(test.id()), neglected(1, 2, 3));
    }

    /** The names of the clones that must copy. Also checks the index against a rebuilt one. */
    private List<String> copying() {
        List<VolumeRow> rows =
                tables.volumes().rows().stream()
                        .filter(row ->
                                view(catalog.ask(new Query.ReadVolume(row.id()))).copiesOrigin())
                        .toList();
        List<VolumeId> indexed =
                tables.unsettled().rows().stream().filter(id -> !row(id).deleted()).toList();
        assertEquals(rows.stream().map(VolumeRow::id).toList(), indexed);
        return rows.stream().map(VolumeRow::name).toList();
    }

    @Test
    void clonesShareTheSnapshotOfADeletedVolumeUntilOneIsLeft() {
        List.of("a", "b", "c").forEach(name -> cloned("db", "monday", name));
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of(), copying());
        done(new Command.DeleteVolume("db", true, true).permanently());
        done(new Command.DeleteVolume("a", true).permanently());
        assertEquals(List.of(), copying());

        done(new Command.DeleteVolume("b", true).permanently());
        assertEquals(List.of("c"), copying());
    }

    @Test
    void theOnlyCloneCopiesOnceItsParentsVolumeIsDeleted() {
        cloned("db", "monday", "a");
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of(), copying());
        done(new Command.DeleteVolume("db", true, true).permanently());
        assertEquals(List.of("a"), copying());
    }

    /** The CSI driver takes one snapshot for each clone. */
    @Test
    void clonesOfSeveralSnapshotsShareADeletedVolume() {
        cloned("db", "monday", "a");
        take("db", "tuesday");
        cloned("db", "tuesday", "b");
        done(new Command.DeleteVolume("db", true, true).permanently());
        assertEquals(List.of(), copying());

        done(new Command.DeleteVolume("a", true).permanently());
        assertEquals(List.of("b"), copying());
    }

    @Test
    void theOnlyCloneDoesNotCopyBlocksOfASharedAncestor() {
        cloned("db", "monday", "middle");
        take("middle", "fresh");
        cloned("middle", "fresh", "leaf");
        done(new Command.DeleteVolume("middle", true, true).permanently());
        assertEquals(List.of(), copying());
    }

    @Test
    void aDeletedParentWithFewerMirrorsIsCopied() {
        cloned("db", "monday", "same");
        catalog.submit(cloneSnapshot("db", "monday", "more", 3));
        assertEquals(List.of(), copying());
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of("more"), copying());
    }

    @Test
    void aDeletedParentWhoseAncestorHasFewerMirrorsIsCopied() {
        cloned("db", "monday", "middle");
        take("middle", "tuesday");
        cloned("middle", "tuesday", "leaf");
        done(new Command.DeleteSnapshot("middle", "tuesday"));
        assertEquals(List.of(), copying());

        VolumeRow db = volume("db");
        catalog.submit(new Command.ConfigureVolume(db.id(), db.policy(), new VolumePolicy(1, 1)));
        VolumeId leaf = volume("leaf").id();
        assertTrue(view(catalog.ask(new Query.ReadVolume(leaf))).copiesOrigin());
        assertTrue(tables.unsettled().rows().contains(leaf));
    }

    @Test
    void deletedSnapshotsMakeWayForNewOnes() {
        cloned("db", "monday", "a");
        cloned("db", "monday", "b");
        take("db", "tuesday");
        cloned("db", "tuesday", "c");
        done(new Command.DeleteSnapshot("db", "monday"));
        done(new Command.DeleteSnapshot("db", "tuesday"));
        for (int count = 3; count <= 225; count++) {
            plannedSnapshot("db", "s" + count);
        }
        assertEquals(List.of(), copying());

        plannedSnapshot("db", "s226");
        assertEquals(List.of("c"), copying(), "the snapshot with the fewest clones");
        plannedSnapshot("db", "s227");
        assertEquals(List.of("a", "b", "c"), copying());
        done(new Command.DeleteVolume("c", true).permanently());
        done(new Command.DeleteSnapshot("db", "s3"));
        assertEquals(List.of(), copying());
    }

    @Test
    void aDeletedVolumeGetsACoordinatorUntilItIsTrimmed() {
        cloned("db", "monday", "a");
        cloned("db", "monday", "b");
        VolumeId db = volume("db").id();
        done(new Command.RecordTrimmed(db));
        assertFalse(volume("db").trimmed(), "it is not deleted");
        done(new Command.DeleteVolume("db", true, true).permanently());
        done(releaseLease(db, 1, row(db).lease().epoch()));
        assertEquals(List.of(db), neglected(1, 2, 3));

        done(new Command.RecordTrimmed(db));
        assertEquals(List.of(), neglected(1, 2, 3));
    }

    @Test
    void aDeletedVolumeThatClonesReadIsReportedWhenItIsDegraded() {
        cloned("db", "monday", "a");
        cloned("db", "monday", "b");
        VolumeId db = volume("db").id();
        done(new Command.DeleteVolume("db", true, true).permanently());
        assertEquals(List.of(), status().problems());

        ExtentRow extent = view(catalog.ask(new Query.ReadVolume(db))).extents().getFirst();
        forceLease(db, 1);
        removeMember(extent.mirrors().getFirst());

        assertEquals(1, status().volumesDegraded());
        assertEquals(
                List.of(
                        "deleted volume 'db~1', which is kept for its snapshots or their clones, has 1 of 2 mirrors; the others are being resynced"),
                status().problems().stream().map(Problem::message).toList());
    }

    @Test
    void flatteningAVolumeThatIsNoCloneChangesNothing() {
        done(new Command.FlattenVolume(volume("db").id()));
        assertEquals(List.of(), copying());
    }

    private static Command keepingSnapshots(String volume) {
        return new Command.DeleteVolume(volume, true, false, true).permanently();
    }

    private List<String> listed(boolean retained) {
        return volumeNames(new Query.ListVolumes(false, VolumeSelection.ALL, retained));
    }

    @Test
    void keptSnapshotsOutliveTheirVolumeWhichGoesWithTheLastOfThem() {
        take("db", "tuesday");
        plannedSnapshot("db", "pending");
        done(keepingSnapshots("db"));

        assertEquals(List.of(), listed(false));
        assertEquals(List.of("db"), listed(true));
        assertEquals(0, tables.tally().volumes());
        assertInstanceOf(Answer.Rejected.class, catalog.ask(new Query.ShowVolume("db")));
        assertEquals(
                List.of("monday", "tuesday"),
                view(catalog.ask(new Query.ShowVolume("db", true))).namedSnapshots().stream()
                        .map(SnapshotRow::name)
                        .toList());
        refused(ErrorCode.NOT_FOUND, keepingSnapshots("db"));
        refused(ErrorCode.NOT_FOUND, Cluster.planSnapshot(new UUID(0xA, 99), "db", "late", 0));
        refused(ErrorCode.ALREADY_EXISTS, clone("db", "monday", "db", 0));

        cloned("db", "monday", "restored");
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of("db", "restored"), listed(true));
        done(new Command.DeleteSnapshot("db", "tuesday"));
        assertEquals(List.of("restored"), listed(true), "the name is free");
        done(new Command.DeleteVolume("restored", true).permanently());
        assertEquals(List.of(), tables.volumes().rows());
        assertEquals(List.of(), tables.locations().rows());
    }

    @Test
    void keptSnapshotsAreDeletedTogetherOnRequest() {
        take("db", "tuesday");
        refused(ErrorCode.INVALID, new Command.DeleteVolume("db", true, true, true).permanently());
        done(keepingSnapshots("db"));
        done(new Command.DeleteVolume("db", false, true).permanently());
        assertEquals(List.of(), tables.volumes().rows());
        assertEquals(List.of(), tables.names().rows());
    }

    @Test
    void aRetainedVolumeKeepsItsNameInACopyOfTheTablesAndIsNoWorkOnceTrimmed() {
        VolumeRow db = volume("db");
        done(keepingSnapshots("db"));
        done(new Command.RecordTrimmed(db.id()));
        assertEquals(List.of(db.id()), replanned(1), "its coordinator must drop the clients");
        catalog.submit(releaseLease(db.id(), 1, db.lease().epoch()));
        assertEquals(List.of(), tables.unsettled().rows());

        Tables copy = imported();
        assertEquals(Optional.of(db.id()), copy.names().get("db"));
        assertEquals(0, copy.tally().volumes());
    }

    @Test
    void aCloneReportsTheDataThatItsParentLacks() {
        Map<String, String> missing = Map.of(MissingData.LABEL, "4096+8192");
        catalog.submit(new Command.SetLabels("db", missing, Set.of()));

        assertEquals(missing, cloned("db", "monday", "test").labels());
    }

    @Test
    void aSnapshotKeepsTheReportOfMissingDataAfterItsVolumeIsRepaired() {
        Map<String, String> missing = Map.of(MissingData.LABEL, "4096+8192");
        catalog.submit(new Command.SetLabels("db", missing, Set.of()));
        take("db", "damaged");
        catalog.submit(new Command.SetLabels("db", Map.of(), missing.keySet()));

        assertEquals(missing, cloned("db", "damaged", "a").labels());
        assertEquals(Map.of(), cloned("db", "monday", "b").labels());
    }
}
