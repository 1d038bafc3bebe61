package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Indexes;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.apply.Renumbering;
import io.ashlar.metadata.catalog.query.CoordinatorWork;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RecoveryRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Checks invariants of the catalog over thousands of random commands per seed. */
@Tag("long")
class LawsTest {

    private static final int COMMANDS = 2500;

    @ParameterizedTest
    @Seeds({1, 2, 3, 4, 5})
    void theTablesAreTheReplayOfTheEvents(long seed) {
        MemoryTables tables = new MemoryTables();
        List<Event> log = Drawn.run(tables, seed, COMMANDS);
        assertTrue(log.size() > COMMANDS / 10, "too few events to say anything: " + log.size());

        MemoryTables replayed = new MemoryTables();
        log.forEach(event -> Applier.apply(replayed, event));
        Same.assertSame(tables, replayed);
    }

    @ParameterizedTest
    @Seeds({41, 42, 43})
    void theIndexesSayWhatAllRowsSay(long seed) {
        MemoryTables tables = new MemoryTables();
        MemoryTables replayed = new MemoryTables();
        int missed = 0;
        for (Event event : Drawn.run(tables, seed, COMMANDS)) {
            Applier.apply(replayed, event);
            Availability reach = new Availability(replayed, LeaderView.NOTHING);
            Shortage counted = Shortage.of(replayed, reach.missing());
            assertEquals(shortage(replayed, reach), counted);
            missed += counted.extents();
        }
        assertTrue(missed > 100, "too little was missing to say anything: " + missed);
        Indexes.rebuild(replayed);
        Same.assertSame(tables, replayed);
    }

    private static Shortage shortage(TablesView tables, Availability reach) {
        int moving = 0;
        int extents = 0;
        Map<VolumeId, Integer> fewestCopies = new HashMap<>();
        for (ExtentRow row : tables.extents().rows()) {
            VolumeRow volume = tables.volumes().get(row.volume()).orElseThrow();
            int wanted = volume.policy().mirrors();
            long there =
                    row.inSync().stream()
                            .filter(reach::has)
                            .map(m -> tables.locations().get(m).orElseThrow().server())
                            .distinct()
                            .count();
            extents += there < wanted ? 1 : 0;
            moving += row.retiring().isEmpty() && row.mirrors().size() == wanted ? 0 : 1;
            if (there < wanted) {
                fewestCopies.merge(volume.id(), (int) there, Math::min);
            }
        }
        return new Shortage(extents, moving, fewestCopies);
    }

    @ParameterizedTest
    @Seeds({11, 12, 13})
    void everyRowIsConsistentAfterEveryEvent(long seed) {
        MemoryTables tables = new MemoryTables();
        Map<VolumeId, Long> epochs = new HashMap<>();
        Map<Grant, Holder> grants = new HashMap<>();
        Drawn drawn = new Drawn(tables, seed);
        for (int i = 0; i < COMMANDS; i++) {
            drawn.step();
            if (i % 20 == 0) {
                checkExtents(tables);
                checkUsage(tables);
                checkSnapshots(tables);
            }
            for (VolumeRow v : tables.volumes().rows()) {
                long before = epochs.merge(v.id(), v.lease().epoch(), Math::max);
                assertEquals(before, v.lease().epoch(), "an epoch went back");
                v.lease()
                        .holder()
                        .ifPresent(h ->
                                assertEquals(
                                        h,
                                        grants.computeIfAbsent(
                                                new Grant(v.id(), v.lease().epoch()), _ -> h),
                                        "an epoch was granted twice"));
            }
        }
        assertTrue(grants.size() > 20, "too few grants to say anything: " + grants.size());
    }

    private record Grant(VolumeId volume, long epoch) {}

    private static void checkExtents(TablesView tables) {
        tables.extents()
                .scan((id, row) -> {
                    assertTrue(!row.inSync().isEmpty(), row.toString());
                    assertTrue(row.mirrors().containsAll(row.inSync()), row.toString());
                    assertTrue(row.mirrors().containsAll(row.retiring()), row.toString());
                    assertEquals(row.inSync().size(), new HashSet<>(row.inSync()).size());
                    checkHistory(row);
                    VolumeRow volume = tables.volumes().get(row.volume()).orElseThrow();
                    assertEquals(id, volume.extents().get(row.index()));
                    checkServers(tables, row);
                });
    }

    private static void checkHistory(ExtentRow row) {
        EpochStart before = new EpochStart(0, 0);
        for (EpochStart h : row.history()) {
            assertTrue(
                    h.epoch() > before.epoch() && h.firstSeq() > before.firstSeq(), row.toString());
            before = h;
        }
    }

    private static void checkServers(TablesView tables, ExtentRow row) {
        Set<Object> servers = new HashSet<>();
        for (MirrorId mirror : row.mirrors()) {
            LocationRow location = tables.locations().get(mirror).orElseThrow();
            assertEquals(row.id(), location.extent());
            assertTrue(
                    row.retiring().contains(mirror) || servers.add(location.server()),
                    "two mirrors stay on " + location.server() + ": " + row);
        }
    }

    private static void checkUsage(TablesView tables) {
        Map<Object, Usage> sums = new HashMap<>();
        tables.locations()
                .scan((_, l) -> {
                    ExtentRow extent = tables.extents().get(l.extent()).orElseThrow();
                    VolumeRow volume = tables.volumes().get(extent.volume()).orElseThrow();
                    long bytes = volume.extentSize(extent.index());
                    sums.put(l.device(), sums.getOrDefault(l.device(), Usage.NONE).plus(bytes));
                });
        tables.usage().scan((id, usage) -> assertEquals(sums.getOrDefault(id, Usage.NONE), usage));
    }

    private static void checkSnapshots(TablesView tables) {
        Map<SnapshotId, VolumeId> planned = new HashMap<>();
        Set<String> names = new HashSet<>();
        Map<SnapshotId, Boolean> groups = new HashMap<>();
        tables.snapshots()
                .scan((key, row) -> {
                    assertEquals(key, row.key());
                    assertTrue(tables.volumes().get(row.volume()).isPresent(), row.toString());
                    assertTrue(names.add(row.volume() + "@" + row.name()), "twice: " + row);
                    if (!row.taken()) {
                        planned.put(row.id(), row.volume());
                    }
                    row.group()
                            .map(group -> groups.putIfAbsent(group.first(), row.taken()))
                            .ifPresent(taken ->
                                    assertEquals(taken, row.taken(), "all or none: " + row));
                });
        Map<SnapshotId, VolumeId> index = new HashMap<>();
        tables.table(Schema.PLANNED).scan(index::put);
        assertEquals(planned, index);
        checkNames(tables);
    }

    /** A volume has its name until it is deleted and has no snapshots left in use. */
    private static void checkNames(TablesView tables) {
        Map<String, VolumeId> expected = new HashMap<>();
        int existing = 0;
        for (VolumeRow volume : tables.volumes().rows()) {
            List<SnapshotRow> snapshots = Views.namedSnapshots(tables, volume.id());
            if (volume.deleted()) {
                assertTrue(
                        !Views.snapshots(tables, volume.id()).isEmpty(),
                        "kept for nothing: " + volume);
                assertTrue(snapshots.stream().allMatch(SnapshotRow::taken), snapshots.toString());
            } else if (volume.live()) {
                existing++;
            }
            Optional<DeletedVolume> kept = DeletionRule.find(tables, volume.id());
            assertEquals(volume.recoverable(), kept.isPresent(), volume::toString);
            boolean snapshotsInUse = kept.map(DeletedVolume::keepSnapshots).orElse(true);
            if (volume.live() || (snapshotsInUse && !snapshots.isEmpty())) {
                assertNull(expected.put(volume.name(), volume.id()), "twice: " + volume.name());
            }
        }
        Map<String, VolumeId> names = new HashMap<>();
        tables.names().scan(names::put);
        assertEquals(expected, names);
        assertEquals(existing, tables.tally().volumes());
    }

    @Test
    void namesStayConsistentWhileSnapshotsOutliveTheirVolumes() {
        long removed = LongStream.of(71, 72, 73).map(LawsTest::checkNamesAfterEachCommand).sum();
        assertTrue(removed > 3, "too few retained volumes were removed: " + removed);
    }

    /** Returns how many deleted volumes were first kept for their snapshots, and then removed. */
    private static long checkNamesAfterEachCommand(long seed) {
        MemoryTables tables = new MemoryTables();
        Drawn drawn = new Drawn(tables, seed);
        Set<VolumeId> retained = new HashSet<>();
        for (int i = 0; i < 4 * COMMANDS; i++) {
            drawn.step();
            checkNames(tables);
            tables.volumes().rows().stream()
                    .filter(VolumeRow::deleted)
                    .forEach(row -> retained.add(row.id()));
        }
        return retained.stream().filter(id -> tables.volumes().get(id).isEmpty()).count();
    }

    @ParameterizedTest
    @Seeds({21, 22, 23})
    void aStaleEpochOrSetVersionNeverApplies(long seed) {
        MemoryTables tables = new MemoryTables();
        Drawn drawn = new Drawn(tables, seed);
        int tried = 0;
        for (int i = 0; i < COMMANDS; i++) {
            drawn.step();
            for (Command.MemberChange stale : stale(tables, drawn)) {
                ExtentRow before = tables.extents().get(stale.extent()).orElseThrow();
                Outcome outcome = Applier.apply(tables, new Event.MembersChanged(List.of(stale)));
                assertInstanceOf(Outcome.Applied.class, outcome);
                assertEquals(before, tables.extents().get(stale.extent()).orElseThrow());
                tried++;
            }
        }
        assertTrue(tried > COMMANDS, "too few stale events: " + tried);
    }

    private static List<Command.MemberChange> stale(TablesView tables, Drawn drawn) {
        List<Command.MemberChange> stale = new ArrayList<>();
        drawn.anExtent()
                .ifPresent(row -> {
                    long epoch = tables.volumes().get(row.volume()).orElseThrow().lease().epoch();
                    ExtentId id = row.id();
                    long version = row.setVersion();
                    MirrorId m = row.inSync().getFirst();
                    long off = 1L + drawn.upTo(3);
                    stale.add(new Command.RemoveMember(id, epoch - off, version, m));
                    stale.add(new Command.RemoveMember(id, epoch + off, version, m));
                    stale.add(new Command.AddMember(id, epoch, version - off, m));
                    stale.add(
                            new Command.Activate(id, epoch, version + off, row.inSync(), 1, false));
                });
        return stale;
    }

    @ParameterizedTest
    @Seeds({51, 52, 53, 54})
    void whatIsPlannedAtOnceAppliesInTurn(long seed) {
        MemoryTables tables = new MemoryTables();
        MemoryTables replayed = new MemoryTables();
        Drawn drawn = new Drawn(tables, seed);
        Applier.apply(replayed, new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level()));
        int inTurn = 0;
        for (int i = 0; i < COMMANDS / 4; i++) {
            List<Event> planned = new ArrayList<>();
            for (int n = drawn.upTo(8); n >= 0; n--) {
                drawn.plan().ifPresent(planned::add);
            }
            for (Event event : planned) {
                boolean free = event instanceof Event.VolumeCreated e && isFree(tables, e);
                boolean late = !Renumbering.fit(event, tables.cluster().next()).equals(event);
                Stamped stamped = new Stamped(event, 0, true);
                Outcome outcome = Chronicle.apply(tables, stamped);
                assertEquals(outcome, Chronicle.apply(replayed, stamped));
                boolean applied = outcome instanceof Outcome.Applied;
                if (event instanceof Event.VolumeCreated) {
                    assertEquals(free, applied, outcome.toString());
                }
                inTurn += applied && late ? 1 : 0;
            }
            checkExtents(tables);
            checkUsage(tables);
            checkSnapshots(tables);
        }
        assertTrue(inTurn > 50, "too few at once: " + inTurn);
        Same.assertSame(tables, replayed);
    }

    /** A duplicated request takes effect once, and a name belongs to one volume. */
    private static boolean isFree(TablesView tables, Event.VolumeCreated e) {
        return tables.names().get(e.volume().name()).isEmpty()
                && tables.requests().get(e.request()).isEmpty()
                && Views.allDevicesExist(tables, e.locations());
    }

    @ParameterizedTest
    @Seeds({31, 32, 33})
    void aDelayedEventIsRefusedOrKeepsTheTablesConsistent(long seed) {
        MemoryTables tables = new MemoryTables();
        Drawn drawn = new Drawn(tables, seed);
        List<Event> planned = new ArrayList<>();
        int late = 0;
        for (int i = 0; i < COMMANDS; i++) {
            // Simulates a leader change: some events are applied long after they were planned.
            drawn.plan().ifPresent(planned::add);
            if (!planned.isEmpty() && drawn.upTo(3) > 0) {
                int which = drawn.upTo(planned.size());
                if (Applier.apply(tables, planned.remove(which)) instanceof Outcome.Stale) {
                    late++;
                }
            }
            if (i % 50 == 0) {
                checkExtents(tables);
                checkUsage(tables);
                checkSnapshots(tables);
            }
        }
        assertTrue(late > 50, "too few late events: " + late);
    }

    @ParameterizedTest
    @Seeds({61, 62})
    void aNoticeTellsEachServerWhatItWouldLearnByAsking(long seed) {
        MemoryTables tables = new MemoryTables();
        Agenda before =
                Agenda.of(
                        tables,
                        LeaderView.NOTHING,
                        0,
                        Optional.empty(),
                        LeaderView.NOTHING.avoided());
        Set<Boolean> seen = new HashSet<>();
        for (Event event : Drawn.run(new MemoryTables(), seed, COMMANDS / 4)) {
            List<ServerRow> rows = tables.servers().rows();
            int mirrors = tables.locations().rows().size();
            Applier.apply(tables, event);
            Agenda now =
                    Agenda.of(
                            tables,
                            LeaderView.NOTHING,
                            0,
                            Optional.of(before),
                            LeaderView.NOTHING.avoided());
            for (ServerRow server : rows) {
                Notice notice = now.notice(server.id());
                Notice last = before.notice(server.id());
                assertEquals(
                        !CoordinatorWork.needingCoordinator(tables, LeaderView.NOTHING, server.id())
                                        .isEmpty()
                                || !CoordinatorWork.replanned(tables, server.id()).isEmpty()
                                || RecoveryRule.candidates(tables, server.id()).stream()
                                        .anyMatch(at -> Availability.isOnline(tables, at.mirror())),
                        notice.work());
                assertEquals(
                        rows.equals(tables.servers().rows()), notice.servers() == last.servers());
                assertTrue(
                        notice.ended() != last.ended()
                                || tables.locations().rows().size() >= mirrors);
                seen.add(notice.work());
            }
            before = now;
        }
        assertEquals(Set.of(true, false), seen);
    }
}
