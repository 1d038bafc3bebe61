package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CoordinatorChoiceTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        registerServers(3);
    }

    private List<ServerRow> servers() {
        return tables.servers().rows();
    }

    private ServerId choose(long volume, int position) {
        return new CoordinatorChoice(new VolumeId(volume), Optional.empty(), Set.of())
                .order(servers(), _ -> false)
                .get(position)
                .id();
    }

    private static void assertSpread(List<ServerId> chosen, int servers, double tolerance) {
        Map<ServerId, Long> counts =
                chosen.stream()
                        .collect(Collectors.groupingBy(server -> server, Collectors.counting()));
        assertEquals(servers, counts.size(), counts::toString);
        LongSummaryStatistics range =
                counts.values().stream().mapToLong(count -> count).summaryStatistics();
        assertTrue(
                range.getMax() - range.getMin() <= tolerance * range.getAverage(),
                counts::toString);
    }

    @Test
    void spreadsThreeHundredVolumesWhereverTheirIdsStart() {
        for (long first : List.of(1L, 2L, 777L, 1L << 20, 1L << 40, Long.MAX_VALUE - 10_000)) {
            for (int step = 1; step <= 16; step++) {
                long stride = step;
                List<ServerId> chosen =
                        LongStream.range(0, 300)
                                .mapToObj(i -> choose(first + i * stride, 0))
                                .toList();
                assertSpread(chosen, 3, step == 1 ? 0.05 : 0.2);
            }
        }
    }

    @Test
    void spreadsTheVolumesOfAFailedServerOverTheOthers() {
        assertSpread(
                LongStream.rangeClosed(1, 300)
                        .filter(id -> choose(id, 0).equals(server(1)))
                        .mapToObj(id -> choose(id, 1))
                        .toList(),
                2,
                0.2);
    }

    @Test
    void givesEachServerVolumesOfEveryShard() {
        for (int shards : List.of(2, 3, 6, 12)) {
            assertEquals(
                    shards,
                    LongStream.rangeClosed(1, 300)
                            .filter(id -> choose(id, 0).equals(server(1)))
                            .map(id -> id % shards)
                            .distinct()
                            .count());
        }
    }

    @Test
    void prefersTheHolderThenTheClientsMachineThenMirrorsAndAvoidsDrainingServers() {
        catalog.submit(register(4, 1));
        for (long id = 1; id <= 10; id++) {
            assertEquals(List.of(server(4), server(2), server(3), server(1)), ranked(id));
        }
        drainServer(4);
        assertEquals(List.of(server(2), server(3), server(1), server(4)), ranked(1));
    }

    /** Server 4 holds the lease, server 2 is on the client's machine, and server 3 has a mirror. */
    private List<ServerId> ranked(long id) {
        return new CoordinatorChoice(new VolumeId(id), Optional.of(server(4)), Set.of(server(3)))
                .order(servers(), row -> row.id().equals(server(2))).stream()
                        .map(ServerRow::id)
                        .toList();
    }

    @Test
    void spreadsTheVolumesOfADrainingServer() {
        List<ServerId> targets = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            VolumeId id = addVolume("v" + i, GIB, 3).volume().id();
            catalog.submit(acquireLease(id, 1));
            targets.add(
                    ((Answer.Handover)
                                    catalog.ask(new Query.WantHandover("v" + i, Optional.empty())))
                            .to());
        }
        assertSpread(targets, 2, 0.2);
    }

    @Test
    void spreadsBackgroundWorkOverServersThatDoNotDrain() {
        for (int i = 0; i < 60; i++) {
            VolumeView view = addVolume("v" + i, GIB, 3);
            catalog.submit(acquireLease(view.volume().id(), 1));
            removeMember(mirrorOnServer(view.extents().getFirst().id(), 3));
            catalog.submit(releaseLease(view.volume().id(), 1, 1));
        }
        assertEquals(60, neglected(1).size() + neglected(2).size());
        assertEquals(30, neglected(1).size(), 2);
        drainServer(1);
        assertEquals(60, neglected(2).size());
    }
}
