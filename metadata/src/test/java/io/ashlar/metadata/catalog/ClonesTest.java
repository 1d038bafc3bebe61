package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.cuts;
import static io.ashlar.metadata.catalog.Cluster.holder;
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
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A parent snapshot is kept exactly as long as its clones need it. */
class ClonesTest {

    private final Catalog catalog = Cluster.catalog(3);
    private int requests;

    @BeforeEach
    void begin() {
        for (int n = 1; n <= 3; n++) {
            catalog.ask(new Query.Heartbeat(server(n), 1, ABLE));
        }
        catalog.submit(createVolume("db", 20 * GIB, 2));
        take("db", "monday");
    }

    private VolumeRow volume(String name) {
        return view(catalog.ask(new Query.ShowVolume(name))).volume();
    }

    private long acquire(VolumeId volume) {
        Command acquire = new Command.AcquireLease(volume, holder(1, 1), true);
        return assertInstanceOf(Answer.LeaseGranted.class, catalog.submit(acquire)).epoch();
    }

    /** Plans a snapshot, and takes it. */
    private SnapshotRow take(String volume, String name) {
        SnapshotRow planned = plan(volume, name);
        long epoch = acquire(planned.volume());
        done(
                new Command.SnapshotTaken(
                        planned.volume(), planned.id(), epoch, cuts(volume(volume), epoch, 77)));
        return planned;
    }

    private SnapshotRow plan(String volume, String name) {
        Command plan = Cluster.planSnapshot(new UUID(0xA, ++requests), volume, name, 0);
        return assertInstanceOf(Answer.Snapshots.class, catalog.submit(plan))
                .snapshots()
                .getFirst();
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
        return view(catalog.submit(clone(volume, snapshot, name, 0))).volume();
    }

    private void done(Command command) {
        assertEquals(new Answer.Done(), catalog.submit(command));
    }

    private ErrorCode refused(Command command) {
        return assertInstanceOf(Answer.Rejected.class, catalog.submit(command)).code();
    }

    private List<VolumeId> replanned() {
        Answer answer = catalog.ask(new Query.ListReplanned(server(1)));
        return ((Answer.Volumes) answer).volumes().stream().map(VolumeRow::id).toList();
    }

    @Test
    void aCloneIsAVolumeThatKnowsItsOrigin() {
        VolumeRow db = volume("db");
        VolumeRow test = cloned("db", "monday", "test");
        assertEquals(20 * GIB, test.sizeBytes());
        assertEquals(db.extentBytes(), test.extentBytes());
        SnapshotRow monday = catalog.tables().snapshots().rows().getFirst();
        assertEquals(Optional.of(new Origin(db.id(), monday.id(), 1)), test.origin());
        assertEquals(1, monday.heirs());
        assertEquals(test, cloned("db", "monday", "test"), "a repetition");
        assertEquals(2, catalog.tables().volumes().rows().size());
    }

    @Test
    void aCloneMayBeLargerAndNotSmaller() {
        VolumeRow large = view(catalog.submit(clone("db", "monday", "a", 30 * GIB))).volume();
        assertEquals(30 * GIB, large.sizeBytes());
        assertEquals(ErrorCode.INVALID, refused(clone("db", "monday", "b", 10 * GIB)));
        assertEquals(ErrorCode.ALREADY_EXISTS, refused(clone("db", "monday", "db", 0)));
        assertEquals(ErrorCode.NOT_FOUND, refused(clone("db", "sunday", "c", 0)));
    }

    @Test
    void aSnapshotIsClonedOnceItIsTaken() {
        plan("db", "tuesday");
        assertEquals(ErrorCode.CONFLICT, refused(clone("db", "tuesday", "test", 0)));
    }

    @Test
    void aDeletedSnapshotIsKeptUntilItsCloneIsFlattened() {
        VolumeRow test = cloned("db", "monday", "test");
        long epoch = acquire(test.id());
        assertEquals(List.of(), replanned(), "nobody wants it to copy");
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(new Answer.Snapshots(List.of()), catalog.ask(new Query.ListSnapshots()));
        assertEquals(ErrorCode.NOT_FOUND, refused(new Command.DeleteSnapshot("db", "monday")));
        assertEquals(ErrorCode.NOT_FOUND, refused(clone("db", "monday", "late", 0)));
        assertEquals(1, catalog.tables().snapshots().rows().size());
        assertEquals(List.of(), replanned(), "it shares the blocks");
        done(new Command.FlattenVolume(test.id()));
        assertEquals(List.of(test.id()), replanned());

        SnapshotRow again = plan("db", "monday");
        assertEquals(2, catalog.tables().snapshots().rows().size());

        assertEquals(ErrorCode.CONFLICT, refused(new Command.OriginCopied(test.id(), epoch - 1)));
        done(new Command.OriginCopied(test.id(), epoch));
        done(new Command.OriginCopied(test.id(), epoch));
        assertEquals(Optional.empty(), volume("test").origin());
        assertFalse(volume("test").flattening());
        assertEquals(List.of(again), catalog.tables().snapshots().rows());
        assertEquals(List.of(again.volume()), replanned(), "to take the new one");
    }

    @Test
    void aCloneNeedsItsOriginUntilAllItsMirrorsHaveWhatItCopied() {
        VolumeRow test = cloned("db", "monday", "test");
        long epoch = acquire(test.id());
        ExtentId extent = test.extents().getFirst();
        List<MirrorId> mirrors = catalog.tables().extents().get(extent).orElseThrow().mirrors();
        catalog.submit(
                Cluster.changeMembers(
                        new Command.Activate(
                                extent, epoch, 1, List.of(mirrors.getFirst()), 1, false)));
        assertEquals(ErrorCode.CONFLICT, refused(new Command.OriginCopied(test.id(), epoch)));
    }

    @Test
    void aDeletedVolumeInUseIsReportedToItsCoordinator() {
        cloned("db", "monday", "test");
        VolumeId db = volume("db").id();
        long epoch = acquire(db);
        done(new Command.DeleteVolume("db", true, true));
        assertEquals(List.of(db), replanned());
        assertEquals(epoch, catalog.tables().volumes().get(db).orElseThrow().lease().epoch());
    }

    @Test
    void aCloneIsServedByAServerThatHasSaidThatItKnowsClones() {
        VolumeRow test = cloned("db", "monday", "test");
        catalog.submit(Cluster.register(2, 2)); // a new process, without a heartbeat yet
        Command acquire = new Command.AcquireLease(test.id(), holder(2, 2), false);
        assertEquals(ErrorCode.UNAVAILABLE, refused(acquire));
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
        assertEquals(ErrorCode.CONFLICT, refused(clone(parent, "monday", "more", 0)));
    }

    @Test
    void aDeletedCloneNeedsNothing() {
        cloned("db", "monday", "test");
        done(new Command.DeleteSnapshot("db", "monday"));
        done(new Command.DeleteVolume("test", true));
        assertEquals(List.of(), catalog.tables().snapshots().rows());
        assertEquals(List.of(volume("db")), catalog.tables().volumes().rows());
    }

    @Test
    void aDeletedVolumeIsThereForClonesOfItsSnapshots() {
        VolumeRow test = cloned("db", "monday", "test");
        done(new Command.DeleteVolume("db", true, true));
        assertEquals(
                List.of(test), ((Answer.Volumes) catalog.ask(new Query.ListVolumes())).volumes());
        assertEquals(2, catalog.tables().volumes().rows().size());
        VolumeRow other = view(catalog.submit(recreated("db"))).volume();

        done(new Command.OriginCopied(test.id(), acquire(test.id())));
        assertEquals(List.of(volume("test"), other), catalog.tables().volumes().rows());
        assertEquals(
                test.extents().size() + other.extents().size(),
                catalog.tables().extents().rows().size());
    }

    private static Command recreated(String name) {
        return new Command.CreateVolume(new UUID(0xCC, 1), name, GIB, 0, new VolumePolicy(2, 1));
    }

    @Test
    void aSnapshotOfACloneInheritsToo() {
        VolumeRow test = cloned("db", "monday", "test");
        SnapshotRow fresh = take("test", "fresh");
        assertEquals(test.origin(), fresh.origin());
        done(new Command.OriginCopied(test.id(), acquire(test.id())));
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(2, catalog.tables().snapshots().rows().size(), "'fresh' shows it");
        done(new Command.DeleteSnapshot("test", "fresh"));
        assertEquals(List.of(), catalog.tables().snapshots().rows());
    }

    @Test
    void aLongCloneChainIsFlattenedAutomatically() {
        String parent = "db";
        for (int generation = 1; generation <= 5; generation++) {
            if (generation > 1) {
                take(parent, "monday");
            }
            VolumeRow next = cloned(parent, "monday", "clone-" + generation);
            acquire(next.id());
            assertEquals(generation, next.origin().orElseThrow().generation());
            parent = next.name();
        }
        assertEquals(List.of(volume("clone-5").id()), replanned());
    }

    @Test
    void anUnattachedCloneGetsACoordinatorWhenItMustCopy() {
        VolumeRow test = cloned("db", "monday", "test");
        assertTrue(careful().isEmpty());

        done(new Command.FlattenVolume(test.id()));
        assertEquals(List.of(test.id()), careful());
    }

    /** The names of the clones that must copy. Also checks the index against a rebuilt one. */
    private List<String> copying() {
        TablesView tables = catalog.tables();
        List<VolumeRow> rows =
                tables.volumes().rows().stream()
                        .filter(row ->
                                view(catalog.ask(new Query.ReadVolume(row.id()))).copiesOrigin())
                        .toList();
        List<VolumeId> indexed =
                tables.unsettled().rows().stream()
                        .filter(id -> !tables.volumes().get(id).orElseThrow().deleted())
                        .toList();
        assertEquals(rows.stream().map(VolumeRow::id).toList(), indexed);
        return rows.stream().map(VolumeRow::name).toList();
    }

    @Test
    void clonesShareTheSnapshotOfADeletedVolumeUntilOneIsLeft() {
        List.of("a", "b", "c").forEach(name -> cloned("db", "monday", name));
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of(), copying());
        done(new Command.DeleteVolume("db", true, true));
        done(new Command.DeleteVolume("a", true));
        assertEquals(List.of(), copying());

        done(new Command.DeleteVolume("b", true));
        assertEquals(List.of("c"), copying());
    }

    @Test
    void theOnlyCloneCopiesOnceItsParentsVolumeIsDeleted() {
        cloned("db", "monday", "a");
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of(), copying());
        done(new Command.DeleteVolume("db", true, true));
        assertEquals(List.of("a"), copying());
    }

    /** The CSI driver takes one snapshot for each clone. */
    @Test
    void clonesOfSeveralSnapshotsShareADeletedVolume() {
        cloned("db", "monday", "a");
        take("db", "tuesday");
        cloned("db", "tuesday", "b");
        done(new Command.DeleteVolume("db", true, true));
        assertEquals(List.of(), copying());

        done(new Command.DeleteVolume("a", true));
        assertEquals(List.of("b"), copying());
    }

    @Test
    void theOnlyCloneDoesNotCopyBlocksOfASharedAncestor() {
        cloned("db", "monday", "middle");
        take("middle", "fresh");
        cloned("middle", "fresh", "leaf");
        done(new Command.DeleteVolume("middle", true, true));
        assertEquals(List.of(), copying());
    }

    @Test
    void aDeletedParentWithFewerMirrorsIsCopied() {
        cloned("db", "monday", "same");
        catalog.submit(
                new Command.CloneSnapshot(
                        new UUID(7, 7), "db", "monday", "more", 0, new VolumePolicy(3, 1)));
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
        assertTrue(catalog.tables().unsettled().rows().contains(leaf));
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
            plan("db", "s" + count);
        }
        assertEquals(List.of(), copying());

        plan("db", "s226");
        assertEquals(List.of("c"), copying(), "the snapshot with the fewest clones");
        plan("db", "s227");
        assertEquals(List.of("a", "b", "c"), copying());
        done(new Command.DeleteVolume("c", true));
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
        done(new Command.DeleteVolume("db", true, true));
        done(
                new Command.ReleaseLease(
                        db,
                        holder(1, 1),
                        catalog.tables().volumes().get(db).orElseThrow().lease().epoch()));
        assertEquals(List.of(db), careful());

        catalog.ask(new Query.Heartbeat(server(3), 1, ABLE.withAbilities(ServerReport.ENCRYPTION)));
        assertEquals(List.of(), careful(), "an older server would not trim it");
        catalog.ask(new Query.Heartbeat(server(3), 1, ABLE));

        done(new Command.RecordTrimmed(db));
        assertEquals(List.of(), careful());
    }

    @Test
    void aDeletedVolumeThatClonesReadIsReportedWhenItIsDegraded() {
        cloned("db", "monday", "a");
        cloned("db", "monday", "b");
        VolumeId db = volume("db").id();
        done(new Command.DeleteVolume("db", true, true));
        assertEquals(List.of(), status().problems());

        ExtentRow extent = view(catalog.ask(new Query.ReadVolume(db))).extents().getFirst();
        catalog.submit(
                Cluster.changeMembers(
                        new Command.RemoveMember(
                                extent.id(),
                                acquire(db),
                                extent.setVersion(),
                                extent.mirrors().getFirst())));

        assertEquals(1, status().volumesDegraded());
        assertEquals(
                List.of(
                        "deleted volume 'db~1', which is kept for its snapshots or their clones, has 1 of 2 mirrors; the others are being resynced"),
                status().problems().stream().map(Problem::message).toList());
    }

    private Answer.Status status() {
        return assertInstanceOf(Answer.Status.class, catalog.ask(new Query.ShowStatus()));
    }

    @Test
    void flatteningIsRefusedWhileAServerWouldIgnoreIt() {
        VolumeRow test = cloned("db", "monday", "test");
        catalog.ask(new Query.Heartbeat(server(3), 1, ABLE.withAbilities(ServerReport.ENCRYPTION)));
        assertEquals(ErrorCode.WRONG_VERSION, refused(new Command.FlattenVolume(test.id())));
        assertEquals(List.of(), copying());
        done(new Command.FlattenVolume(volume("db").id())); // not a clone
    }

    private List<VolumeId> careful() {
        return List.of(1, 2, 3).stream()
                .map(n -> catalog.ask(new Query.ListNeglected(server(n))))
                .flatMap(a -> ((Answer.Volumes) a).volumes().stream().map(VolumeRow::id))
                .toList();
    }

    private static Command keepingSnapshots(String volume) {
        return new Command.DeleteVolume(volume, true, false, true);
    }

    private List<String> listed(boolean retained) {
        Answer answer = catalog.ask(new Query.ListVolumes(false, VolumeSelection.ALL, retained));
        return ((Answer.Volumes) answer).volumes().stream().map(VolumeRow::name).toList();
    }

    @Test
    void keptSnapshotsOutliveTheirVolumeWhichGoesWithTheLastOfThem() {
        take("db", "tuesday");
        plan("db", "pending");
        done(keepingSnapshots("db"));

        assertEquals(List.of(), listed(false));
        assertEquals(List.of("db"), listed(true));
        assertEquals(0, catalog.tables().tally().volumes());
        assertInstanceOf(Answer.Rejected.class, catalog.ask(new Query.ShowVolume("db")));
        assertEquals(
                List.of("monday", "tuesday"),
                view(catalog.ask(new Query.ShowVolume("db", true))).namedSnapshots().stream()
                        .map(SnapshotRow::name)
                        .toList());
        assertEquals(ErrorCode.NOT_FOUND, refused(keepingSnapshots("db")));
        assertEquals(
                ErrorCode.NOT_FOUND,
                refused(Cluster.planSnapshot(new UUID(0xA, 99), "db", "late", 0)));
        assertEquals(ErrorCode.ALREADY_EXISTS, refused(clone("db", "monday", "db", 0)));

        cloned("db", "monday", "restored");
        done(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(List.of("db", "restored"), listed(true));
        done(new Command.DeleteSnapshot("db", "tuesday"));
        assertEquals(List.of("restored"), listed(true), "the name is free");
        done(new Command.DeleteVolume("restored", true));
        assertEquals(List.of(), catalog.tables().volumes().rows());
        assertEquals(List.of(), catalog.tables().locations().rows());
    }

    @Test
    void keptSnapshotsAreDeletedTogetherOnRequest() {
        take("db", "tuesday");
        assertEquals(ErrorCode.INVALID, refused(new Command.DeleteVolume("db", true, true, true)));
        done(keepingSnapshots("db"));
        done(new Command.DeleteVolume("db", false, true));
        assertEquals(List.of(), catalog.tables().volumes().rows());
        assertEquals(List.of(), catalog.tables().names().rows());
    }

    @Test
    void aRetainedVolumeKeepsItsNameInACopyOfTheTablesAndIsNoWorkOnceTrimmed() {
        VolumeRow db = volume("db");
        done(keepingSnapshots("db"));
        done(new Command.RecordTrimmed(db.id()));
        assertEquals(List.of(db.id()), replanned(), "its coordinator must drop the clients");
        catalog.submit(new Command.ReleaseLease(db.id(), holder(1, 1), db.lease().epoch()));
        assertEquals(List.of(), catalog.tables().unsettled().rows());

        MemoryTables copy = new MemoryTables();
        TableCopy.read(catalog.tables(), row -> TableCopy.put(copy, row));
        TableCopy.complete(copy);
        assertEquals(Optional.of(db.id()), copy.names().get("db"));
        assertEquals(0, copy.tally().volumes());
    }

    @Test
    void keepingSnapshotsNeedsPeersThatKnowIt() {
        GroupState mixed =
                new GroupState(
                        List.of("old"),
                        "old",
                        0,
                        Duration.ZERO,
                        new Observed(Map.of(), Set.of(), Map.of("old", 6)));
        Plan.Answered plan =
                assertInstanceOf(
                        Plan.Answered.class,
                        Planner.plan(catalog.tables(), mixed, keepingSnapshots("db")));
        assertEquals(
                ErrorCode.WRONG_VERSION,
                assertInstanceOf(Answer.Rejected.class, plan.answer()).code());
    }
}
