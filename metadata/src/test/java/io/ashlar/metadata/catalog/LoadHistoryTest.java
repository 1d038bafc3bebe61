package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.leader;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.periodic.LoadSampler;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.Schema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Follows the servers' reports through the sampler and the tables to the query. */
class LoadHistoryTest {

    private static final long STEP = HistoryPeriod.DAY.intervalMillis();
    private static final long DAY = HistoryPeriod.DAY.lengthMillis();

    private final ApiCluster cluster = new ApiCluster();
    private final long start = cluster.now;
    private LoadSampler sampler = new LoadSampler();
    private final Map<ServerId, ServerReport> reports = new HashMap<>();

    private void report(int server, long usedBytes, ServerReport.VolumeUse... volumes) {
        List<ServerReport.DeviceSpace> space =
                List.of(
                        new ServerReport.DeviceSpace(
                                device(server), usedBytes, 100 * GIB - usedBytes));
        reports.put(
                server(server),
                new ServerReport(
                        "",
                        List.of(),
                        space,
                        List.of(),
                        List.of(volumes),
                        0,
                        Set.of(),
                        ServerLoad.NONE));
    }

    private static ServerReport.VolumeUse reads(String volume, long reads, long waitMicros) {
        return new ServerReport.VolumeUse(volume, reads, 0, 4096 * reads, 0, waitMicros, 0, 0);
    }

    private List<Command> poll() {
        return sampler.due(cluster.tables, leader(reports, cluster.now).observed());
    }

    private void run(long millis, long pollMillis) {
        for (long end = cluster.now + millis; cluster.now < end; ) {
            poll();
            cluster.now += pollMillis;
            poll().forEach(cluster::accepted);
        }
    }

    private Answer.History show(
            HistoryPeriod period, Optional<ServerId> server, Optional<VolumeId> volume) {
        return (Answer.History) cluster.catalog.ask(new Query.ShowHistory(period, server, volume));
    }

    private Answer.History show(HistoryPeriod period) {
        return show(period, Optional.empty(), Optional.empty());
    }

    private Answer.History show(VolumeId volume) {
        return show(HistoryPeriod.DAY, Optional.empty(), Optional.of(volume));
    }

    private static List<Long> readRates(Answer.History history) {
        return history.points().stream()
                .map(point -> point.load().reads() / point.samples())
                .toList();
    }

    @Test
    void theClusterAServerAndAVolumeHaveTheirOwnMeans() {
        VolumeId db = cluster.make("db");
        VolumeId idle = cluster.make("idle");
        report(1, GIB, reads("db", 300, 1000));
        report(2, 2 * GIB, reads("db", 100, 5000), reads("db@s", 10, 0));
        run(STEP, 1000);
        reports.remove(server(1));
        run(STEP, 1000);
        run(STEP, 1000);

        assertEquals(List.of(410L, 111L, 110L), readRates(show(HistoryPeriod.DAY)));
        assertEquals(List.of(210L), readRates(show(HistoryPeriod.MONTH)));
        assertEquals(
                List.of(300L, 1L),
                readRates(show(HistoryPeriod.DAY, Optional.of(server(1)), Optional.empty())));
        LoadSum first = show(db).points().getFirst().load();
        assertEquals(2000, first.waitMicros() / first.requests());
        assertEquals(
                Optional.of(new LoadSum.Space(3 * GIB, 200 * GIB)),
                show(HistoryPeriod.DAY).points().getFirst().load().space());
        assertEquals(List.of(0L, 0L, 0L), readRates(show(idle)));
        assertEquals(
                Optional.of(new LoadSum.Space(0, cluster.row(idle).sizeBytes())),
                show(idle).points().getLast().load().space());
    }

    @Test
    void anIntervalThatNoLeaderHasSeenForLongIsAGap() {
        report(1, 0, reads("db", 7, 0));
        run(STEP + STEP / 3, 1000);
        sampler = new LoadSampler();
        cluster.now += STEP / 3;
        run(STEP / 3 + STEP, 1000);

        assertEquals(
                List.of(start, start + 2 * STEP),
                show(HistoryPeriod.DAY).points().stream()
                        .map(Answer.History.Point::startMillis)
                        .toList());
    }

    @Test
    void aLostProposalIsRepeatedAndCountsOnce() {
        report(1, 0, reads("db", 7, 0));
        run(STEP - 1000, 1000);
        cluster.now += 1000;
        Event event = cluster.plan(poll().getFirst());
        assertTrue(cluster.applies(cluster.plan(poll().getFirst())));
        assertFalse(cluster.applies(event));

        assertEquals(List.of(), poll());
        assertEquals(300, show(HistoryPeriod.MONTH).points().getFirst().samples());
    }

    @Test
    void theTableIsBoundedAndShowsNoEarlierRound() {
        report(1, 0, reads("db", 7, 0));
        run(33 * DAY, STEP / 2);
        assertEquals(288 + 372, cluster.tables.table(Schema.HISTORY).rows().size());

        cluster.now += DAY;
        assertEquals(List.of(), show(HistoryPeriod.DAY).points());
        assertEquals(359, show(HistoryPeriod.MONTH).points().size());
    }

    @Test
    void aVolumeBeyondTheBusiestIsAGapAndNotIdle() {
        List<VolumeId> volumes =
                IntStream.rangeClosed(0, HistoryRow.MAX_VOLUMES)
                        .mapToObj(n -> cluster.make("v" + n))
                        .toList();
        for (int server = 1; server <= 3; server++) {
            report(
                    server,
                    0,
                    IntStream.range(67 * (server - 1), 67 * server)
                            .mapToObj(n -> reads("v" + n, n + 1, 0))
                            .toArray(ServerReport.VolumeUse[]::new));
        }
        run(STEP, 1000);

        assertEquals(List.of(), readRates(show(volumes.getFirst())));
        assertEquals(List.of(2L), readRates(show(volumes.get(1))));

        report(1, 0, reads("v0", 1000, 0));
        run(STEP, 1000);
        assertEquals(
                List.of(),
                readRates(
                        show(
                                HistoryPeriod.MONTH,
                                Optional.empty(),
                                Optional.of(volumes.getFirst()))));
    }

    @Test
    void aMoveOrAnOutageIsNoGrowth() {
        report(1, 10 * GIB);
        report(2, 10 * GIB);
        run(DAY, STEP / 2);
        report(1, 5 * GIB);
        report(3, 5 * GIB);
        run(DAY / 12, STEP / 2);
        reports.remove(server(2));
        run(DAY / 12, STEP / 2);

        assertEquals(Optional.of(0L), show(HistoryPeriod.MONTH).growthBytesPerDay());
    }

    @Test
    void spaceRunsOutAtTheGrowthOfEnoughRecentSamples() {
        for (int hour = 1; hour <= 24; hour++) {
            report(1, hour * GIB);
            run(DAY / 24, STEP / 2);
            assertEquals(hour > 1, show(HistoryPeriod.DAY).fullMillis().isPresent());
        }
        assertEquals(
                Optional.of(cluster.now + 76 * DAY / 24), show(HistoryPeriod.MONTH).fullMillis());

        cluster.now += DAY;
        assertEquals(Optional.empty(), show(HistoryPeriod.MONTH).growthBytesPerDay());
    }
}
