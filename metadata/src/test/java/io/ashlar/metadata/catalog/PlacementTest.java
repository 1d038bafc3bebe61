package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertRefused;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.liveServer;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.spaceReport;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how fill, capacity and zones decide where new mirrors go. Server n has device n. */
class PlacementTest extends CatalogFixture {

    private static final long TIB = 1024 * GIB;
    private static final long EXTENT = VolumePolicy.DEFAULT_EXTENT;
    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);

    private final Map<ServerId, ServerReport> reports = new HashMap<>();

    private void add(int n, String zone, long capacity, int percentUsed) {
        catalog.submit(register(n, 1, zone, capacity));
        long free = capacity * (100 - percentUsed) / 100;
        ServerReport report = spaceReport(n, capacity - free, free);
        reports.put(server(n), report);
        heartbeat(n, report);
    }

    private Set<ServerId> create(String name, long size, int mirrors) {
        return addVolume(name, size, mirrors).servers().keySet();
    }

    private Answer create(VolumePolicy policy) {
        return catalog.submit(createVolume("db", GIB, policy));
    }

    private long mirrorsOn(int n) {
        return tables.usage().get(device(n)).orElse(Usage.NONE).mirrors();
    }

    @Test
    void writtenDataWeighsMoreThanAllocatedSpace() {
        add(1, "a", 100 * GIB, 0);
        create("thin", 800 * GIB, 1);
        add(2, "a", 100 * GIB, 60);
        assertEquals(Set.of(server(1)), create("db", GIB, 1));
    }

    @Test
    void aFullDeviceIsTheLastResortEvenInItsOwnZone() {
        add(1, "a", 100 * GIB, 90);
        add(2, "a", 100 * GIB, 98);
        add(3, "b", TIB, 100);
        assertEquals(Set.of(server(1), server(2)), create("two", GIB, 2));
        assertEquals(3, create("three", GIB, 3).size());
    }

    @Test
    void aSlowDeviceIsUsedOnlyToKeepZonesDistinct() {
        add(1, "a", 100 * GIB, 60);
        add(2, "a", 100 * GIB, 70);
        add(3, "b", 100 * GIB, 0);
        catalog.submit(new Command.SetDeviceSlow(device(3), true, "a test"));

        assertEquals(Set.of(server(1)), create("one", GIB, 1));
        assertEquals(Set.of(server(1), server(3)), create("two", GIB, 2));
    }

    @Test
    void aNearlyFullDeviceIsUsedOnlyToKeepZonesDistinct() {
        add(1, "a", 100 * GIB, 80);
        create("thin", 800 * GIB, 1);
        add(2, "b", 100 * GIB, 86);
        assertEquals(Set.of(server(1)), create("one", GIB, 1));
        add(3, "a", 100 * GIB, 0);
        assertEquals(Set.of(server(2), server(3)), create("two", GIB, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 512})
    void mirrorsSpreadInProportionToCapacity(int volumes) {
        for (int n = 1; n <= 7; n++) {
            add(n, "default", (n <= 4 ? 4 : 15) * TIB, 0);
        }
        for (int i = 0; i < volumes; i++) {
            create("v" + i, 8 * TIB / volumes, 3);
        }
        for (int n = 1; n <= 7; n++) {
            double share = 512 * 3 * (n <= 4 ? 4 : 15) / 61.0;
            assertEquals(share, (double) mirrorsOn(n), share / 10, "server " + n);
        }
    }

    @Test
    void everyServerSharesExtentsWithManyOthers() {
        for (int n = 1; n <= 12; n++) {
            add(n, "default", TIB, 0);
        }
        Set<ServerId> partners = new HashSet<>();
        for (int i = 0; i < 120; i++) {
            Set<ServerId> servers = create("v" + i, EXTENT, 3);
            if (servers.contains(server(1))) {
                partners.addAll(servers);
            }
        }
        assertTrue(partners.size() >= 9, partners.toString());
    }

    /**
     * Copies 96 extents off server 1, with a new placement for every 8, as passes of a repair do.
     */
    private void replaceServerOne() {
        drainServer(1);
        List<ExtentRow> extents = new ArrayList<>();
        tables.placed()
                .scan(
                        DeviceMirror.first(device(1)),
                        DeviceMirror.last(device(1)),
                        (_, at) -> extents.add(row(at.extent())));
        assertEquals(96, extents.size());
        for (int i = 0; i < extents.size(); i += 8) {
            Placement placement =
                    Placement.over(tables, LeaderView.of(reports, Set.of(), Map.of(), 0));
            for (ExtentRow row : extents.subList(i, i + 8)) {
                DeviceRow target =
                        placement
                                .placeBeside(PLAIN, row.mirrors(), EXTENT, _ -> true)
                                .orElseThrow();
                done(
                        new Command.PlanMirrors(
                                row.id(),
                                row.planVersion(),
                                row.mirrors(),
                                List.of(),
                                Optional.of(target.id())));
            }
        }
    }

    @Test
    void oneEmptyServerDoesNotReceiveAWholeRepair() {
        for (int n = 1; n <= 4; n++) {
            add(n, "default", 4 * TIB, 37);
        }
        create("db", 128 * EXTENT, 3);
        add(5, "default", 4 * TIB, 0);
        replaceServerOne();
        assertEquals(48, (double) mirrorsOn(5), 2);
    }

    @Test
    void aRepairIsNotSpreadToDevicesThatItWouldOverfill() {
        for (int n = 1; n <= 4; n++) {
            add(n, "default", 1920 * GIB, 80);
        }
        create("db", 128 * EXTENT, 3);
        add(5, "default", 1920 * GIB, 0);
        replaceServerOne();
        for (int n = 2; n <= 4; n++) {
            assertTrue(mirrorsOn(n) * EXTENT <= 0.86 * 1920 * GIB, "server " + n);
        }
    }

    @Test
    void strictZonesHoldWhileAZoneIsDown() {
        add(1, "a", TIB, 0);
        add(2, "a", TIB, 0);
        add(3, "b", TIB, 0);
        add(4, "c", TIB, 100);
        expire(4);
        assertRefused(
                ErrorCode.UNPLACEABLE,
                "needs 3 zones",
                create(PLAIN.withStrictZones(true).withMinCopies(3)));
        assertEquals(List.of(), tables.volumes().rows());
        assertEquals(
                List.of("a", "b"),
                view(catalog.submit(createVolume("early", GIB, 0, PLAIN.withStrictZones(true))))
                        .servers()
                        .values()
                        .stream()
                        .map(ServerRow::zone)
                        .sorted()
                        .toList());

        VolumeRow loose = addVolume("loose", GIB, 3).volume();
        Command tighten =
                new Command.ConfigureVolume(loose.id(), PLAIN, PLAIN.withStrictZones(true));
        rejected(tighten);

        revive(4);
        assertTrue(view(create(PLAIN.withStrictZones(true))).servers().containsKey(server(4)));
        assertInstanceOf(Answer.Volume.class, catalog.submit(tighten));
    }

    @Test
    void aReplacementSharesAZoneOnlyWithoutStrictZones() {
        add(1, "a", TIB, 0);
        add(2, "a", TIB, 0);
        Placement placement = Placement.over(tables, LeaderView.of(reports, Set.of(), Map.of(), 0));
        Set<ServerId> taken = Set.of(server(1));
        assertFalse(
                placement
                        .placeOne(PLAIN.withStrictZones(true), taken, Set.of("a"), GIB)
                        .isPresent());
        assertTrue(placement.placeOne(PLAIN, taken, Set.of("a"), GIB).isPresent());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 3000})
    void choosingADeviceDoesNotVisitAllDevices(int zones) {
        MemoryTables tables = new MemoryTables();
        for (int n = 1; n <= 3000; n++) {
            tables.put(Schema.SERVERS, server(n), liveServer(n, 1, "zone-" + n % zones));
            tables.put(
                    Schema.DEVICES,
                    device(n),
                    new DeviceRow(
                            device(n),
                            server(n),
                            "/",
                            15 * TIB,
                            DeviceState.ONLINE,
                            DeviceGeneration.NONE));
        }
        Placement placement =
                Placement.over(tables, LeaderView.of(Map.of(), Set.of(), Map.of(), 0));
        placement.place("db", PLAIN, EXTENT);
        long sorting = placement.comparisons();
        for (int i = 0; i < 100; i++) {
            placement.place("db", PLAIN, EXTENT);
        }
        long perMirror = (placement.comparisons() - sorting) / 300;
        assertTrue(perMirror > 0 && perMirror < 200, perMirror + " comparisons for each mirror");
    }
}
