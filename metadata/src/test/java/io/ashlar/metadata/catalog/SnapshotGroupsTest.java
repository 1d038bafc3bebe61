package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.cuts;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests snapshots of several volumes at the same instant. */
class SnapshotGroupsTest {

    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(7, 7)), Duration.ofSeconds(2), () -> 5);
    private SnapshotRow data;
    private SnapshotRow log;

    @BeforeEach
    void begin() {
        for (int n = 1; n <= 2; n++) {
            catalog.submit(Cluster.register(n, 1));
            catalog.ask(new Query.Heartbeat(server(n), 1, ABLE));
        }
        catalog.submit(createVolume("data", GIB, 2));
        catalog.submit(createVolume("log", GIB, 2));
        List<SnapshotRow> planned = planned(1, "data", "log");
        data = planned.getFirst();
        log = planned.getLast();
        acquire(1, "data");
        acquire(2, "log");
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

    private ErrorCode refused(Command command) {
        return assertInstanceOf(Answer.Rejected.class, catalog.submit(command)).code();
    }

    private VolumeRow volume(SnapshotRow snapshot) {
        return catalog.tables().volumes().get(snapshot.volume()).orElseThrow();
    }

    private void acquire(int n, String volume) {
        VolumeRow row = view(catalog.ask(new Query.ShowVolume(volume))).volume();
        assertInstanceOf(
                Answer.LeaseGranted.class,
                catalog.submit(new Command.AcquireLease(row.id(), holder(n, 1), true)));
    }

    private Command advance(SnapshotRow snapshot, Stage stage) {
        return new Command.AdvanceSnapshot(
                snapshot.volume(), snapshot.id(), volume(snapshot).lease().epoch(), stage);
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
        VolumeRow volume = volume(snapshot);
        long epoch = volume.lease().epoch();
        return new Command.SnapshotTaken(
                volume.id(), snapshot.id(), epoch, cuts(volume, epoch, 77));
    }

    private List<Boolean> taken() {
        return catalog.tables().snapshots().rows().stream().map(SnapshotRow::taken).toList();
    }

    @Test
    void areAllTakenWithTheLastSnapshotPoint() {
        assertEquals(List.of(Stage.READY, Stage.PLANNED), advanced(data, Stage.READY));
        assertEquals(List.of(Stage.READY, Stage.READY), advanced(log, Stage.READY));
        advanced(data, Stage.HOLDING);
        assertEquals(List.of(Stage.HOLDING, Stage.HOLDING), advanced(log, Stage.HOLDING));
        assertEquals(new Answer.Done(), catalog.submit(cut(data)));
        assertEquals(new Answer.Done(), catalog.submit(cut(data)), "a repetition");
        assertEquals(List.of(false, false), taken());
        assertEquals(
                List.of(Stage.CUT, Stage.HOLDING),
                stages(catalog.ask(new Query.AwaitSnapshots(data.id(), Stage.CUT))));

        assertEquals(new Answer.Done(), catalog.submit(cut(log)));
        assertEquals(List.of(true, true), taken());
        assertEquals(List.of(), catalog.tables().planned().rows());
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
        acquire(2, "data");
        for (Stage stage : List.of(Stage.READY, Stage.HOLDING)) {
            advanced(data, stage);
            advanced(log, stage);
        }
        catalog.submit(cut(data));
        catalog.submit(cut(log));

        assertEquals(List.of(true, true), taken());
        assertEquals(
                List.of(2 * GIB, GIB),
                catalog.tables().snapshots().rows().stream().map(SnapshotRow::sizeBytes).toList());
    }

    @Test
    void onlyACoordinatorThatHoldsWritesRecordsItsSnapshotPoint() {
        advanced(data, Stage.READY);
        assertEquals(ErrorCode.CONFLICT, refused(cut(data)));
        assertEquals(ErrorCode.CONFLICT, refused(advance(log, Stage.HOLDING)), "never ready");
        advanced(data, Stage.HOLDING);
        acquire(2, "data"); // writes resumed after the first coordinator held them
        assertEquals(ErrorCode.CONFLICT, refused(cut(data)));
        assertEquals(ErrorCode.CONFLICT, refused(advance(data, Stage.READY)));
        assertEquals(ErrorCode.CONFLICT, refused(advance(data, Stage.HOLDING)));
    }

    @Test
    void aNewCoordinatorMustReportReadyAgain() {
        advanced(data, Stage.READY);
        acquire(2, "data");
        assertEquals(ErrorCode.CONFLICT, refused(advance(data, Stage.HOLDING)));
        advanced(data, Stage.READY);
        advanced(data, Stage.HOLDING);
    }

    @Test
    void areAbandonedTogetherAndTheLateVolumesAreNamed() {
        advanced(data, Stage.READY);
        advanced(log, Stage.READY);
        advanced(data, Stage.HOLDING);
        assertEquals(new Answer.Done(), catalog.submit(cut(data)));
        Command giveUp = new Command.GiveUpSnapshot(data.volume(), data.id(), "held for 500 ms");
        assertEquals(new Answer.Done(), catalog.submit(giveUp));
        assertEquals(new Answer.Done(), catalog.submit(giveUp), "a repetition");
        assertEquals(List.of(), taken());
        assertEquals(List.of(), catalog.tables().planned().rows());
        assertEquals(ErrorCode.NOT_FOUND, refused(advance(log, Stage.HOLDING)));
        NewsRow news = catalog.tables().news().rows().getLast();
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
        assertEquals(
                new Answer.Done(), catalog.submit(new Command.DeleteVolume("data", true, true)));
        assertEquals(List.of(), taken());
        assertEquals(List.of(), catalog.tables().planned().rows());
    }

    @Test
    void needVolumesOfTheirOwnAndAreNotTooMany() {
        assertEquals(ErrorCode.INVALID, refused(plan(2, "data", "data")));
        assertEquals(ErrorCode.NOT_FOUND, refused(plan(2, "data", "none")));
        List<String> many = new ArrayList<>();
        IntStream.rangeClosed(0, SnapshotPlans.MAX_PER_GROUP).forEach(i -> many.add("v" + i));
        assertEquals(ErrorCode.INVALID, refused(plan(2, many.toArray(String[]::new))));
        assertEquals(List.of(false, false), taken());
    }

    @Test
    void oneAloneIsNoGroup() {
        assertTrue(planned(2, "data").getFirst().group().isEmpty());
        assertEquals(new SnapshotGroup(data.id(), 2, Stage.PLANNED, 0), log.group().orElseThrow());
        assertEquals(new SnapshotId(data.id().value() + 1), log.id());
    }
}
