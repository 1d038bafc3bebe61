package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.SnapshotPlans;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the leader runs snapshot schedules. */
class SchedulesTest extends CatalogFixture {

    private static final Period HOUR = Period.parse("1h");

    private Schedules leader = new Schedules();

    @BeforeEach
    void begin() {
        now = 5;
        startServers(1);
        catalog.submit(createVolume("data", GIB, 1));
        catalog.submit(createVolume("log", GIB, 1));
    }

    private static Command schedule(String volumes, Period every, int keep) {
        return new Command.SetSchedule(
                List.of(volumes.split(",")),
                ScheduleSettings.ofSnapshots(new Recurrence(every, 0), keep),
                0);
    }

    private ScheduleRow scheduled(String volumes, int keep) {
        return assertInstanceOf(
                        Answer.Schedules.class, catalog.submit(schedule(volumes, HOUR, keep)))
                .schedules()
                .getFirst();
    }

    /** Runs the scheduler at this time until nothing is due, and takes all planned snapshots. */
    private void pass(String time) {
        long now = Instant.parse(time).toEpochMilli();
        List<Command> due = look(now);
        while (!due.isEmpty()) {
            due.forEach(catalog::submit);
            takeAll();
            due = look(now);
        }
    }

    private List<Command> look(long now) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(now);
        return leader.due(tables, now, nanos);
    }

    private void takeAll() {
        List<SnapshotRow> planned = new ArrayList<>();
        for (SnapshotRow row : tables.snapshots().rows()) {
            if (!row.taken()) {
                planned.add(row);
                catalog.submit(acquireLease(row.volume(), 1));
            }
        }
        for (var stage : List.of(SnapshotGroup.Stage.READY, SnapshotGroup.Stage.HOLDING)) {
            planned.stream()
                    .filter(row -> row.group().isPresent())
                    .forEach(row ->
                            catalog.submit(
                                    new Command.AdvanceSnapshot(row.volume(), row.id(), 1, stage)));
        }
        planned.forEach(row -> takeAt(row, 9));
    }

    private List<String> names(String volume) {
        VolumeId id = tables.names().get(volume).orElseThrow();
        return Views.namedSnapshots(tables, id).stream().map(SnapshotRow::name).toList();
    }

    private List<String> news() {
        return tables.news().rows().stream()
                .filter(row -> row.kind().name().startsWith("S"))
                .filter(row -> !row.kind().name().startsWith("SERVER"))
                .map(SchedulesTest::text)
                .toList();
    }

    private static String text(NewsRow row) {
        return "%s %s@%s: %s".formatted(row.kind(), row.volume(), row.other(), row.text());
    }

    @Test
    void takesSnapshotsEveryPeriodAndKeepsTheConfiguredNumber() {
        scheduled("data", 2);
        catalog.submit(Cluster.planSnapshot(new UUID(1, 1), "data", "mine", 0));
        takeAll();
        pass("2026-12-23T13:50:00Z"); // the first snapshot is immediate
        pass("2026-12-23T13:59:59Z");
        pass("2026-12-23T14:00:00.200Z");
        pass("2026-12-23T14:30:00Z");
        assertEquals(
                List.of("mine", "auto-2026-12-23T13-50-00Z-1h", "auto-2026-12-23T14-00-00Z-1h"),
                names("data"));
        pass("2026-12-23T15:00:00Z");
        assertEquals(
                List.of("mine", "auto-2026-12-23T14-00-00Z-1h", "auto-2026-12-23T15-00-00Z-1h"),
                names("data"));
        assertEquals(List.of(), news());
    }

    @Test
    void missedPeriodsCauseOneSnapshot() {
        scheduled("data", 9);
        pass("2026-12-23T13:00:00Z");
        leader = new Schedules(); // a new leader, days later
        pass("2026-12-26T08:20:00Z");
        pass("2026-12-26T08:21:00Z");
        pass("2026-12-26T09:00:00Z");
        assertEquals(
                List.of(
                        "auto-2026-12-23T13-00-00Z-1h",
                        "auto-2026-12-26T08-20-00Z-1h",
                        "auto-2026-12-26T09-00-00Z-1h"),
                names("data"));
    }

    @Test
    void aClockThatWasWrongStopsNothingForLong() {
        scheduled("data", 9);
        pass("2031-01-01T00:00:00Z");
        pass("2026-12-23T13:00:00Z");
        pass("2026-12-23T12:59:59Z"); // the next leader's clock is slightly behind
        pass("2026-12-23T14:00:00Z");
        assertEquals(3, names("data").size());
    }

    @Test
    void severalVolumesAreShownAtOneInstant() {
        ScheduleRow row = scheduled("data,log", 1);
        pass("2026-12-23T13:00:00Z");
        pass("2026-12-23T14:00:00Z");
        assertEquals(names("data"), names("log"));
        assertEquals(1, names("data").size());
        assertTrue(
                tables.snapshots().rows().stream()
                        .allMatch(s -> s.group().isPresent() && s.schedule() == row.id()));
        catalog.submit(new Command.DeleteVolume("log", true, true));
        pass("2026-12-23T15:00:00Z");
        assertEquals(List.of("auto-2026-12-23T15-00-00Z-1h"), names("data"));
        catalog.submit(new Command.DeleteVolume("data", true, true));
        assertEquals(List.of(), tables.schedules().rows());
    }

    @Test
    void changesAndEnds() {
        ScheduleRow first = scheduled("data,log", 5);
        pass("2026-12-23T13:00:00Z");
        pass("2026-12-23T14:00:00Z");
        ScheduleRow now = scheduled("log,data", 1);
        assertEquals(first.id(), now.id());
        pass("2026-12-23T14:10:00Z");
        assertEquals(List.of("auto-2026-12-23T14-00-00Z-1h"), names("data"));

        catalog.submit(new Command.RemoveSchedule(now.id(), false));
        pass("2026-12-23T15:00:00Z");
        assertEquals(1, names("data").size());
        refused(ErrorCode.NOT_FOUND, new Command.RemoveSchedule(now.id(), true));
        ScheduleRow next = scheduled("data", 5);
        pass("2026-12-23T16:00:00Z");
        catalog.submit(new Command.RemoveSchedule(next.id(), true));
        assertEquals(List.of("auto-2026-12-23T14-00-00Z-1h"), names("data"));
    }

    @Test
    void aFailureIsReportedOnceAndTheScheduleContinues() {
        scheduled("data", 5);
        List<Command.WantedSnapshot> many = new ArrayList<>();
        for (int i = 0; i < SnapshotPlans.MAX_PER_VOLUME; i++) {
            many.add(new Command.WantedSnapshot("data", "s" + i));
        }
        catalog.submit(new Command.PlanSnapshots(new UUID(1, 1), many, 0, false));
        takeAll();
        pass("2026-12-23T13:00:00Z");
        pass("2026-12-23T14:00:00Z");
        assertEquals(1, news().size(), news().toString());
        assertTrue(news().getFirst().startsWith("SCHEDULE_FAILED data@: volume 'data' has 250"));
        assertEquals(List.of("data"), failing());

        catalog.submit(new Command.DeleteSnapshot("data", "s0"));
        pass("2026-12-23T15:00:00Z");
        assertEquals("auto-2026-12-23T15-00-00Z-1h", names("data").getLast());
        assertEquals(List.of(), failing());
    }

    /** Returns the volumes whose schedules the status reports as failing. */
    private List<String> failing() {
        return problemsOf(ProblemKind.SCHEDULE.id()).stream().map(Problem::subject).toList();
    }

    @Test
    void aSnapshotThatIsNeverTakenTimesOut() {
        scheduled("data", 5);
        long noon = Instant.parse("2026-12-23T12:00:00Z").toEpochMilli();
        look(noon).forEach(catalog::submit);
        assertEquals(List.of(), look(noon + 500));
        assertEquals(List.of(), look(noon + 60_000));
        look(noon + 61_000).forEach(catalog::submit);
        assertEquals(List.of(), names("data"));
        assertEquals(
                List.of(
                        "SNAPSHOT_FAILED data@auto-2026-12-23T12-00-00Z-1h: it took longer than"
                                + " 60 s"),
                news());
        assertEquals(List.of("data"), failing());
        assertEquals(List.of(), look(noon + 62_000));
    }

    /** An interrupted command cannot cancel the snapshot that it planned. */
    @Test
    void oneThatWasAskedForByHandIsNotTakenDaysLater() {
        catalog.submit(Cluster.planSnapshot(new UUID(1, 2), "data", "s", 0));
        long noon = Instant.parse("2026-12-23T12:00:00Z").toEpochMilli();
        assertEquals(List.of(), look(noon));
        assertEquals(List.of(), look(noon + 599_000));
        look(noon + 601_000).forEach(catalog::submit);
        assertEquals(List.of(), names("data"));
        assertEquals(List.of("SNAPSHOT_FAILED data@s: it took longer than 600 s"), news());
    }

    @Test
    void refusesInvalidRequests() {
        refused(ErrorCode.INVALID, schedule("data", HOUR, 0));
        refused(ErrorCode.INVALID, schedule("data,data", HOUR, 1));
        refused(ErrorCode.NOT_FOUND, schedule("none", HOUR, 1));
        refused(ErrorCode.INVALID, schedule("data", Period.parse("54w"), 1));
        refused(
                ErrorCode.INVALID,
                new Command.SetSchedule(
                        List.of("data"),
                        ScheduleSettings.ofSnapshots(new Recurrence(HOUR, 86_400), 1),
                        0));
        scheduled("data", 200);
        Answer.Rejected tooMany = rejected(schedule("data", Period.parse("1d"), 60));
        assertContains(tooMany.message(), "can keep 48");
        refused(
                ErrorCode.ALREADY_EXISTS,
                "'data' already has a schedule with the period 1h",
                schedule("data,log", HOUR, 1));
    }

    @Test
    void oldSnapshotsAreDeletedEvenIfTheScheduleIsAlwaysDue() {
        scheduled("data", 2);
        Instant start = Instant.parse("2026-03-01T00:00:00Z");
        for (int hour = 0; hour < 6; hour++) {
            look(start.plus(Duration.ofHours(hour)).toEpochMilli()).forEach(catalog::submit);
            takeAll();
        }

        assertEquals(3, names("data").size(), "the two to keep, and the one just taken");
    }
}
