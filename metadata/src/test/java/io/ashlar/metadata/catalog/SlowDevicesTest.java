package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.periodic.SlowDevices;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Feeds the rule the latencies of three devices, and applies its commands to a catalog. */
class SlowDevicesTest extends CatalogFixture {

    private static final int FAST = 1;
    private static final int SLOW = 200;
    private static final int LONG = 100;

    private final SlowDevices rule = new SlowDevices(SlowDevices.INTERVAL);
    private long nowNanos;

    SlowDevicesTest() {
        now = 1;
        registerServers(3);
        rule.due(tables, nowNanos);
    }

    private static ServerLoad.DeviceLatency writes(int device, int count, int millis) {
        return new ServerLoad.DeviceLatency(device(device), 0, 0, count, millis * 1000L);
    }

    private static ServerLoad.DeviceLatency reads(int device, int count, int millis) {
        return new ServerLoad.DeviceLatency(device(device), count, millis * 1000L, 0, 0);
    }

    private void pass(int intervals, ServerLoad.DeviceLatency... each) {
        for (int i = 0; i < intervals; i++) {
            rule.heard(List.of(each));
            nowNanos += SlowDevices.INTERVAL.toNanos();
            rule.due(tables, nowNanos).forEach(catalog::submit);
        }
    }

    /** Every device completes 25 writes in each interval. */
    private void write(int intervals, int first, int second, int third) {
        pass(intervals, writes(1, 25, first), writes(2, 25, second), writes(3, 25, third));
    }

    private Set<DeviceId> slow() {
        return DeviceRow.slowIds(tables.devices().rows());
    }

    private List<NewsRow> events() {
        return ((Answer.News) catalog.ask(new Query.ReadNews(0, 100)))
                .rows().stream().filter(row -> row.kind() != NewsKind.SERVER_JOINED).toList();
    }

    @Test
    void oneOfThreeDevicesAt200MillisecondsIsMarkedAndReported() {
        write(SlowDevices.WINDOWS_TO_MARK - 1, FAST, SLOW, FAST);
        assertEquals(Set.of(), slow());

        write(1, FAST, SLOW, FAST);

        assertEquals(Set.of(device(2)), slow());
        assertEquals(NewsKind.DEVICE_SLOW, events().getFirst().kind());
        assertEquals(
                "its writes take 200 ms, and the median of its class is 1 ms",
                events().getFirst().text());
        Problem problem = status().problems().getFirst();
        assertEquals(ProblemKind.SLOW_DEVICE.id(), problem.kind());
        assertTrue(problem.message().contains("'ashlar device drain server-2 /disk/2'"));
    }

    @Test
    void slowReadsAreFoundWhileTheOtherMirrorsServeNone() {
        write(1, FAST, FAST, FAST);
        pass(SlowDevices.WINDOWS_TO_MARK, reads(1, 25, SLOW));
        assertEquals(Set.of(device(1)), slow());
    }

    @Test
    void noiseRaisesNothing() {
        for (int i = 0; i < LONG; i++) {
            write(SlowDevices.WINDOWS_TO_MARK - 1, FAST, 5000, FAST);
            write(1, FAST, FAST, FAST);
        }
        write(LONG, FAST, 45, FAST);
        assertEquals(List.of(), events());
    }

    @Test
    void aClassThatIsSlowEverywhereRaisesNothing() {
        write(1, FAST, FAST, FAST);
        write(LONG, SLOW, 3 * SLOW, SLOW);
        write(LONG, FAST, SLOW, SLOW);
        assertEquals(List.of(), events());
    }

    @Test
    void neitherANearlyIdleNorABusyDeviceIsSlow() {
        write(1, FAST, FAST, FAST);
        for (int i = 0; i < LONG; i++) {
            pass(1, reads(1, 1, 5000));
            pass(5);
        }
        pass(LONG, reads(2, 2000, SLOW));
        assertEquals(List.of(), events());
    }

    @Test
    void aDeviceIsComparedOnlyWithItsClass() {
        catalog.submit(Cluster.register(4, 1));
        tables.put(
                Schema.DEVICES,
                device(4),
                tables.devices()
                        .get(device(4))
                        .orElseThrow()
                        .withDeviceClass(Optional.of(new DeviceClass("hdd"))));

        pass(
                LONG,
                writes(1, 25, FAST),
                writes(2, 25, FAST),
                writes(3, 25, FAST),
                writes(4, 25, SLOW));

        assertEquals(List.of(), events());
    }

    @Test
    void theMarkSurvivesRestartsAndIsClearedByFastProbes() {
        write(SlowDevices.WINDOWS_TO_MARK, FAST, SLOW, FAST);
        rule.restart();
        catalog.submit(Cluster.register(2, 2));
        pass(LONG);
        pass(LONG, reads(2, 5, SLOW));
        write(LONG, FAST, 40, FAST);
        pass(SlowDevices.WINDOWS_TO_CLEAR - 1, reads(2, 5, FAST));
        assertEquals(Set.of(device(2)), slow());

        pass(1, reads(2, 5, FAST));

        assertEquals(Set.of(), slow());
        assertEquals(NewsKind.DEVICE_NO_LONGER_SLOW, events().getLast().kind());
    }

    @Test
    void serversAreToldToRereadTheDevices() {
        Agenda before =
                Agenda.of(
                        tables,
                        LeaderView.NOTHING,
                        1,
                        Optional.empty(),
                        LeaderView.NOTHING.avoided());
        write(SlowDevices.WINDOWS_TO_MARK, FAST, SLOW, FAST);
        Agenda after =
                Agenda.of(
                        tables,
                        LeaderView.NOTHING,
                        2,
                        Optional.of(before),
                        LeaderView.NOTHING.avoided());
        assertNotEquals(before.notice(Cluster.server(1)), after.notice(Cluster.server(1)));
    }
}
