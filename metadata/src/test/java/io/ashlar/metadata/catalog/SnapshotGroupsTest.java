package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.plan.SnapshotPlans;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests snapshots of several volumes at the same instant. */
class SnapshotGroupsTest extends CatalogFixture {

    private SnapshotRow data;
    private SnapshotRow log;

    @BeforeEach
    void begin() {
        now = 5;
        startServers(2);
        catalog.submit(createVolume("data", GIB, 2));
        catalog.submit(createVolume("log", GIB, 2));
        List<SnapshotRow> planned = planned(1, "data", "log");
        data = planned.getFirst();
        log = planned.getLast();
        forceLease(volume("data").id(), 1);
        forceLease(volume("log").id(), 2);
    }

    private static Command plan(int request, String... volumes) {
        return new Command.PlanSnapshots(
                new UUID(0xA, request),
                List.of(volumes).stream()
                        .map(volume -> new Command.WantedSnapshot(volume, "s" + request))
                        .toList(),
                0,
                true);
    }

    private List<SnapshotRow> planned(int request, String... volumes) {
        return assertInstanceOf(Answer.Snapshots.class, catalog.submit(plan(request, volumes)))
                .snapshots();
    }

    private Command advance(SnapshotRow snapshot, Stage stage) {
        return new Command.AdvanceSnapshot(
                snapshot.volume(), snapshot.id(), row(snapshot.volume()).lease().epoch(), stage);
    }

    /** Advances one snapshot, and returns the stages of its group. */
    private List<Stage> advanced(SnapshotRow snapshot, Stage stage) {
        return stages(catalog.submit(advance(snapshot, stage)));
    }

    private static List<Stage> stages(Answer answer) {
        return assertInstanceOf(Answer.Snapshots.class, answer).snapshots().stream()
                .map(row -> row.group().orElseThrow().stage())
                .toList();
    }

    private Command cut(SnapshotRow snapshot) {
        VolumeRow volume = row(snapshot.volume());
        long epoch = volume.lease().epoch();
        return snapshotTaken(volume, snapshot.id(), epoch, 77);
    }

    private List<Boolean> taken() {
        return tables.snapshots().rows().stream().map(SnapshotRow::taken).toList();
    }

    @Test
    void areAllTakenWithTheLastSnapshotPoint() {
        assertEquals(List.of(Stage.READY, Stage.PLANNED), advanced(data, Stage.READY));
        assertEquals(List.of(Stage.READY, Stage.READY), advanced(log, Stage.READY));
        advanced(data, Stage.HOLDING);
        assertEquals(List.of(Stage.HOLDING, Stage.HOLDING), advanced(log, Stage.HOLDING));
        done(cut(data));
        assertEquals(new Answer.Done(), catalog.submit(cut(data)), "a repetition");
        assertEquals(List.of(false, false), taken());
        assertEquals(
                List.of(Stage.CUT, Stage.HOLDING),
                stages(catalog.ask(new Query.AwaitSnapshots(data.id(), Stage.CUT))));

        done(cut(log));
        assertEquals(List.of(true, true), taken());
        assertEquals(List.of(), tables.table(Schema.PLANNED).rows());
        assertEquals(
                new Answer.Snapshots(List.of()),
                catalog.ask(new Query.AwaitSnapshots(data.id(), Stage.CUT)));
        catalog.submit(new Command.DeleteSnapshot("data", "s1"));
        assertEquals(List.of(true), taken(), "one by one from now on");
    }

    @Test
    void aVolumeThatGrowsWhileTheGroupWaitsIsTakenWithItsNewSize() {
        advanced(data, Stage.READY);
        catalog.submit(new Command.GrowVolume(data.volume(), 2 * GIB));
        forceLease(volume("data").id(), 2);
        for (Stage stage : List.of(Stage.READY, Stage.HOLDING)) {
            advanced(data, stage);
            advanced(log, stage);
        }
        catalog.submit(cut(data));
        catalog.submit(cut(log));

        assertEquals(List.of(true, true), taken());
        assertEquals(
                List.of(2 * GIB, GIB),
                tables.snapshots().rows().stream().map(SnapshotRow::sizeBytes).toList());
    }

    @Test
    void onlyACoordinatorThatHoldsWritesRecordsItsSnapshotPoint() {
        advanced(data, Stage.READY);
        refused(ErrorCode.CONFLICT, cut(data));
        refused(ErrorCode.CONFLICT, advance(log, Stage.HOLDING)); // it was never ready
        advanced(data, Stage.HOLDING);
        forceLease(volume("data").id(), 2); // writes resumed after the first coordinator held them
        refused(ErrorCode.CONFLICT, cut(data));
        refused(ErrorCode.CONFLICT, advance(data, Stage.READY));
        refused(ErrorCode.CONFLICT, advance(data, Stage.HOLDING));
    }

    @Test
    void aNewCoordinatorMustReportReadyAgain() {
        advanced(data, Stage.READY);
        forceLease(volume("data").id(), 2);
        refused(ErrorCode.CONFLICT, advance(data, Stage.HOLDING));
        advanced(data, Stage.READY);
        advanced(data, Stage.HOLDING);
    }

    @Test
    void areAbandonedTogetherAndTheLateVolumesAreNamed() {
        advanced(data, Stage.READY);
        advanced(log, Stage.READY);
        advanced(data, Stage.HOLDING);
        done(cut(data));
        Command giveUp = new Command.GiveUpSnapshot(data.volume(), data.id(), "held for 500 ms");
        done(giveUp);
        assertEquals(new Answer.Done(), catalog.submit(giveUp), "a repetition");
        assertEquals(List.of(), taken());
        assertEquals(List.of(), tables.table(Schema.PLANNED).rows());
        refused(ErrorCode.NOT_FOUND, advance(log, Stage.HOLDING));
        NewsRow news = tables.news().rows().getLast();
        assertEquals(NewsKind.SNAPSHOT_FAILED, news.kind());
        assertEquals("data", news.volume());
        assertEquals("s1", news.other());
        assertEquals("held for 500 ms; still waiting for 'log' on server 'server-2'", news.text());
    }

    @Test
    void endTogetherWhenOneIsDeletedBeforeTheyAreTaken() {
        catalog.submit(new Command.DeleteSnapshot("log", "s1"));
        assertEquals(List.of(), taken());
        planned(2, "log", "data");
        done(new Command.DeleteVolume("data", true, true));
        assertEquals(List.of(), taken());
        assertEquals(List.of(), tables.table(Schema.PLANNED).rows());
    }

    @Test
    void needVolumesOfTheirOwnAndAreNotTooMany() {
        refused(ErrorCode.INVALID, plan(2, "data", "data"));
        refused(ErrorCode.NOT_FOUND, plan(2, "data", "none"));
        List<String> many = new ArrayList<>();
        IntStream.rangeClosed(0, SnapshotPlans.MAX_PER_GROUP).forEach(i -> many.add("v" + i));
        refused(ErrorCode.INVALID, plan(2, many.toArray(String[]::new)));
        assertEquals(List.of(false, false), taken());
    }

    @Test
    void oneAloneIsNoGroup() {
        assertTrue(planned(2, "data").getFirst().group().isEmpty());
        assertEquals(new SnapshotGroup(data.id(), 2, Stage.PLANNED, 0), log.group().orElseThrow());
        assertEquals(new SnapshotId(data.id().value() + 1), log.id());
    }
}
