package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.plan.SnapshotPlans;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotsTest extends CatalogFixture {

    private static final long NOON = 1_795_000_000_000L;

    @BeforeEach
    void begin() {
        startServers(3);
        catalog.submit(createVolume("db", 20 * GIB, 2));
        catalog.submit(createVolume("log", GIB, 2));
    }

    private static Command.PlanSnapshots plan(int request, String... wanted) {
        return new Command.PlanSnapshots(
                new UUID(0xA, request),
                List.of(wanted).stream()
                        .map(w -> w.split("@", 2))
                        .map(w -> new Command.WantedSnapshot(w[0], w[1]))
                        .toList(),
                NOON,
                false);
    }

    private List<SnapshotRow> planned(int request, String... wanted) {
        return assertInstanceOf(Answer.Snapshots.class, catalog.submit(plan(request, wanted)))
                .snapshots();
    }

    private List<SnapshotRow> shown(String volume) {
        return view(catalog.ask(new Query.ShowVolume(volume))).snapshots();
    }

    /** Grants a volume's lease to server n, and returns the epoch. */
    private long acquire(int n, String volume) {
        return forceLease(volume(volume).id(), n);
    }

    private Command.SnapshotTaken taken(SnapshotRow snapshot, String volume, long epoch) {
        return snapshotTaken(volume(volume), snapshot.id(), epoch, 77);
    }

    @Test
    void areSeenWithTheirVolumePlannedAndTaken() {
        List<SnapshotRow> planned = planned(1, "db@monday", "log@monday");
        assertEquals(planned, List.of(shown("db").getFirst(), shown("log").getFirst()));
        SnapshotRow monday = planned.getFirst();
        assertEquals(20 * GIB, monday.sizeBytes());
        assertTrue(!monday.taken());

        long epoch = acquire(1, "db");
        Command.SnapshotTaken word = taken(monday, "db", epoch);
        done(word);
        assertEquals(new Answer.Done(), catalog.submit(word), "a repetition");
        assertEquals(List.of(monday.taken(word.cuts())), shown("db"));
        assertTrue(!shown("log").getFirst().taken());
    }

    @Test
    void areListedWithThatTheyAreTakenAndNotWhere() {
        SnapshotRow small = planned(1, "log@monday").getFirst();
        SnapshotRow large = planned(2, "db@monday").getFirst();
        Command.SnapshotTaken word = taken(large, "db", acquire(1, "db"));
        catalog.submit(word);
        assertEquals(2, word.cuts().size());
        assertEquals(
                new Answer.Snapshots(List.of(large.taken(List.of(word.cuts().getFirst())), small)),
                catalog.ask(new Query.ListSnapshots("", Optional.empty(), 0)));
    }

    @Test
    void areListedPageByPageAndByName() {
        List<SnapshotRow> all = planned(1, "db@monday", "db@tuesday", "log@monday");
        assertEquals(all, listed("", Optional.empty(), 0));
        assertEquals(all.subList(0, 2), listed("", Optional.empty(), 2));
        assertEquals(all.subList(2, 3), listed("", Optional.of(all.get(1).key()), 2));
        assertEquals(List.of(all.get(0), all.get(2)), listed("monday", Optional.empty(), 0));
        assertEquals(List.of(all.get(2)), listed("monday", Optional.of(all.get(0).key()), 1));
    }

    private List<SnapshotRow> listed(String name, Optional<SnapshotKey> after, int most) {
        Answer answer = catalog.ask(new Query.ListSnapshots(name, after, most));
        return assertInstanceOf(Answer.Snapshots.class, answer).snapshots();
    }

    @Test
    void comeOnceWithTheirPages() {
        SnapshotRow one = planned(1, "db@monday").getFirst();
        for (int count : new int[] {0, 1, SnapshotPages.PAGE, 2 * SnapshotPages.PAGE + 1}) {
            List<SnapshotRow> rows =
                    IntStream.rangeClosed(1, count)
                            .mapToObj(id -> one.withId(new SnapshotId(id)))
                            .toList();
            SnapshotPages pages =
                    new SnapshotPages(q -> {
                        long after = q.after().map(key -> key.snapshot().value()).orElse(0L);
                        return new Answer.Snapshots(
                                rows.stream().skip(after).limit(q.most()).toList());
                    });
            assertEquals(rows, pages.all());
        }
    }

    @Test
    void aRequestSentTwiceMakesThemOnce() {
        List<SnapshotRow> first = planned(1, "db@monday", "log@monday");
        planned(2, "db@tuesday");
        assertEquals(first, planned(1, "db@monday", "log@monday"));
        assertEquals(2, shown("db").size());

        catalog.submit(new Command.DeleteSnapshot("log", "monday"));
        refused(ErrorCode.CONFLICT, plan(1, "db@monday", "log@monday"));
    }

    @Test
    void neverShareAnIdWithAVolumeOrAnotherSnapshot() {
        long last = planned(1, "db@a", "db@b").getLast().id().value();
        long next = addVolume("new", GIB, 1).volume().id().value();
        assertEquals(last + 1, next);
        assertEquals(next + 1, planned(2, "new@a").getFirst().id().value());
    }

    @Test
    void allOfARequestArePlannedOrNone() {
        planned(1, "log@monday");
        refused(ErrorCode.ALREADY_EXISTS, "'log@monday'", plan(2, "db@monday", "log@monday"));
        refused(ErrorCode.NOT_FOUND, plan(3, "db@monday", "no@monday"));
        refused(ErrorCode.ALREADY_EXISTS, plan(4, "db@a", "db@a"));
        refused(ErrorCode.INVALID, plan(5, "db@a", "log@a b"));
        refused(ErrorCode.INVALID, plan(6));
        assertEquals(List.of(), shown("db"));
    }

    @Test
    void aVolumeHasABoundedNumberAndAnotherOnceOneIsDeleted() {
        String[] most =
                IntStream.range(0, SnapshotPlans.MAX_PER_VOLUME)
                        .mapToObj(i -> "db@" + i)
                        .toArray(String[]::new);
        planned(1, most);
        refused(ErrorCode.INVALID, "'db@0'", plan(2, "db@one-more"));
        catalog.submit(new Command.DeleteSnapshot("db", "0"));
        planned(2, "db@one-more");
        assertEquals(SnapshotPlans.MAX_PER_VOLUME, shown("db").size());
    }

    @Test
    void onlyTheCoordinatorOfThisEpochTakesOne() {
        SnapshotRow monday = planned(1, "db@monday").getFirst();
        long before = acquire(1, "db");
        long now = acquire(2, "db");
        refused(ErrorCode.CONFLICT, taken(monday, "db", before));
        done(taken(monday, "db", now));
        assertEquals(now, shown("db").getFirst().cuts().getFirst().epoch());
        long later = acquire(3, "db");
        refused(ErrorCode.CONFLICT, taken(monday, "db", later));
    }

    @Test
    void aSnapshotPointMustCoverAllExtentsOfThePlannedSize() {
        long epoch = acquire(1, "db");
        VolumeRow before = volume("db");
        catalog.submit(new Command.GrowVolume(before.id(), 40 * GIB));
        SnapshotRow monday = planned(1, "db@monday").getFirst();
        Command small = snapshotTaken(before, monday.id(), epoch, 77);
        refused(ErrorCode.CONFLICT, small);
        done(taken(monday, "db", epoch));
    }

    @Test
    void hasTheSizeOfTheEpochThatTookItAndSoHasItsClone() {
        SnapshotRow monday = planned(1, "db@monday").getFirst();
        catalog.submit(new Command.GrowVolume(monday.volume(), 21 * GIB));

        Command word = taken(monday, "db", acquire(1, "db"));
        done(word);
        assertEquals(new Answer.Done(), catalog.submit(word), "a repetition");

        assertEquals(21 * GIB, shown("db").getFirst().sizeBytes());
        Command clone =
                new Command.CloneSnapshot(
                        new UUID(0xC, 1), "db", "monday", "copy", 0, volume("db").policy());
        assertEquals(21 * GIB, volumeAfter(clone).sizeBytes());
    }

    @Test
    void isLeftToTheNextEpochIfTheVolumeGrowsDuringThisOne() {
        SnapshotRow monday = planned(1, "db@monday").getFirst();
        catalog.submit(new Command.GrowVolume(monday.volume(), 21 * GIB));
        long epoch = acquire(1, "db");
        catalog.submit(new Command.GrowVolume(monday.volume(), 22 * GIB));

        refused(ErrorCode.CONFLICT, taken(monday, "db", epoch));

        done(taken(monday, "db", acquire(2, "db")));
        assertEquals(22 * GIB, shown("db").getFirst().sizeBytes());
    }

    @Test
    void theLeaseHolderIsToldOrElseAServerWithAMirror() {
        VolumeId db = volume("db").id();
        planned(1, "db@monday");
        assertEquals(List.of(db), neglected(1, 2, 3), "one server only");

        long epoch = acquire(3, "db");
        assertEquals(List.of(db), heard(3));
        assertEquals(List.of(), heard(1));
        assertEquals(List.of(db), replanned(3));
        assertEquals(List.of(), replanned(1));

        catalog.submit(taken(shown("db").getFirst(), "db", epoch));
        assertEquals(List.of(), heard(3));
        assertEquals(List.of(), replanned(3));
    }

    private List<VolumeId> heard(int n) {
        return heartbeat(n, ABLE).snapshots();
    }

    @Test
    void aVolumeEndsWithItsSnapshotsOnlyIfThatIsSaid() {
        planned(1, "db@monday", "db@tuesday", "log@monday");
        refused(ErrorCode.CONFLICT, "2 snapshots", new Command.DeleteVolume("db", true));
        done(new Command.DeleteVolume("db", false, true));
        assertEquals(List.of(shown("log").getFirst()), tables.snapshots().rows());
        assertEquals(1, tables.table(Schema.PLANNED).rows().size());
    }

    @Test
    void aDeletionThatDidNotKnowOfASnapshotIsPlannedAgain() {
        Plan plan = Planner.plan(tables, LeaderView.NOTHING, new Command.DeleteVolume("db", false));
        planned(1, "db@monday");
        assertInstanceOf(Outcome.Stale.class, Applier.apply(tables, eventOf(plan)));
        assertEquals(1, shown("db").size());
    }

    @Test
    void aServerLearnsWhichSnapshotsItsMirrorsAreToKeep() {
        SnapshotRow monday = planned(1, "db@monday").getFirst();
        SnapshotRow tuesday = planned(2, "db@tuesday").getFirst();
        Answer.MirrorsOn all = mirrorsOn(1, -1);
        boolean holdsDb = !all.mirrors().isEmpty() && all.snapshots().containsKey(monday.volume());
        int n = holdsDb ? 1 : 2; // two of three servers have mirrors of it
        assertEquals(
                Map.of(monday.volume(), Set.of(monday.id(), tuesday.id())),
                mirrorsOn(n, -1).snapshots());
        assertEquals(tuesday.id().value() + 1, mirrorsOn(n, -1).knownSnapshots().below());

        long known = mirrorsOn(n, -1).snapshotsEnded();
        assertEquals(0, mirrorsOn(n, known).knownSnapshots().below(), "no news");
        catalog.submit(new Command.DeleteSnapshot("db", "monday"));
        assertEquals(
                Map.of(monday.volume(), Set.of(tuesday.id())), mirrorsOn(n, known).snapshots());
    }

    private Answer.MirrorsOn mirrorsOn(int n, long known) {
        return assertInstanceOf(
                Answer.MirrorsOn.class,
                catalog.ask(new Query.ListMirrors(server(n), known, -1, false)));
    }
}
