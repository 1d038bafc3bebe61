package io.ashlar.metadata.store;

import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.catalog.Chronicle;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.catalog.Drawn;
import io.ashlar.metadata.catalog.Same;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.EventCodec;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class StoreTest {

    private static void apply(LiveTables tables, long index, Event event) {
        // Encode and decode the event, as the log does.
        byte[] bytes = EventCodec.toBytes(new Stamped(event, 1 + index));
        List<Stamped> decoded = BatchCodec.events(ByteBuffer.wrap(bytes));
        tables.apply(new Applied(1, index), t -> Chronicle.apply(t, decoded));
    }

    private static void assertHolds(MemoryTables expected, LiveTables actual) {
        actual.read(view -> {
            Same.assertSame(expected, view);
            return view;
        });
    }

    @ParameterizedTest
    @Seeds({1, 2, 3})
    void holdsWhatMemoryHoldsOverAnySplitByCheckpoints(long seed, @TempDir Path directory) {
        List<Event> log = Drawn.run(new MemoryTables(), seed, 3000);
        MemoryTables memory = new MemoryTables();
        Random random = new Random(seed);
        int checkpoints = 0;
        try (LiveTables tables = new LiveTables(directory.resolve("live"))) {
            tables.rebuild(Optional.empty());
            for (int i = 0; i < log.size(); i++) {
                Chronicle.apply(memory, new Stamped(log.get(i), 1 + i));
                apply(tables, i, log.get(i));
                if (random.nextInt(200) == 0) {
                    Path checkpoint = directory.resolve("checkpoint-" + i);
                    tables.checkpoint(new Applied(1, i), checkpoint);
                    assertEquals(new Applied(1, i), tables.rebuild(Optional.of(checkpoint)));
                    assertHolds(memory, tables);
                    checkpoints++;
                }
            }
            assertHolds(memory, tables);
        }
        assertTrue(checkpoints > 2, "too few checkpoints: " + checkpoints);
    }

    /** The events of one entry share caches of decoded rows. */
    @ParameterizedTest
    @Seeds({4, 5})
    void anEventSeesTheChangesOfEarlierEventsInItsEntry(long seed, @TempDir Path directory) {
        List<Stamped> log =
                Drawn.run(new MemoryTables(), seed, 2000).stream()
                        .map(event -> new Stamped(event, 1))
                        .toList();
        MemoryTables memory = new MemoryTables();
        try (LiveTables tables = new LiveTables(directory)) {
            tables.rebuild(Optional.empty());
            for (int i = 0; i < log.size(); i += 64) {
                List<Stamped> entry = log.subList(i, Math.min(log.size(), i + 64));
                assertEquals(
                        Chronicle.apply(memory, entry),
                        tables.apply(new Applied(1, i), t -> Chronicle.apply(t, entry)));
            }
            assertHolds(memory, tables);
        }
    }

    @Test
    void aRebuildForgetsWhatIsNotInTheCheckpoint(@TempDir Path directory) {
        try (LiveTables tables = new LiveTables(directory.resolve("live"))) {
            tables.rebuild(Optional.empty());
            apply(tables, 0, new Event.ClusterFormed(Cluster.ID, 0));
            Path checkpoint = directory.resolve("checkpoint");
            tables.checkpoint(new Applied(1, 0), checkpoint);
            Plan plan = tables.read(view -> Planner.plan(view, LeaderView.NOTHING, register(1, 1)));
            apply(tables, 1, ((Plan.Proposed) plan).event());
            assertTrue(tables.read(view -> view.servers().get(server(1))).isPresent());

            assertEquals(new Applied(1, 0), tables.rebuild(Optional.of(checkpoint)));
            assertEquals(List.of(), tables.read(view -> view.servers().rows()));
        }
    }

    @Test
    void aCheckpointDoesNotChangeWithTheTables(@TempDir Path directory) {
        MemoryTables then = new MemoryTables();
        List<Event> log = Drawn.run(new MemoryTables(), 5, 2000);
        int half = log.size() / 2;
        Path checkpoint = directory.resolve("checkpoint");
        try (LiveTables tables = new LiveTables(directory.resolve("live"))) {
            tables.rebuild(Optional.empty());
            for (int i = 0; i < log.size(); i++) {
                apply(tables, i, log.get(i));
                if (i < half) {
                    Chronicle.apply(then, new Stamped(log.get(i), 1 + i));
                }
                if (i == half - 1) {
                    tables.checkpoint(new Applied(1, i), checkpoint);
                }
            }
            tables.rebuild(Optional.of(checkpoint));
            assertHolds(then, tables);
        }
    }

    @Test
    void aReadSeesOnePointOfTheLog(@TempDir Path directory) {
        try (LiveTables tables = new LiveTables(directory)) {
            tables.rebuild(Optional.empty());
            apply(tables, 0, new Event.ClusterFormed(Cluster.ID, 0));
            tables.read(view -> {
                Plan plan = Planner.plan(view, LeaderView.NOTHING, register(1, 1));
                apply(tables, 1, ((Plan.Proposed) plan).event());
                assertTrue(view.servers().get(server(1)).isEmpty());
                assertTrue(view.devices().rows().isEmpty());
                return view;
            });
            assertTrue(tables.read(view -> view.servers().get(server(1))).isPresent());
        }
    }

    private static boolean hasMore(Event event) {
        return event instanceof Event.SnapshotsPlanned
                || (event instanceof Event.VolumeConfigured e && e.next().limits().any());
    }

    /** Tables with newer features have a format that the first version refuses. */
    @Test
    void tablesAreThoseOfTheFirstVersionUntilTheyHaveMore(@TempDir Path directory)
            throws RocksDBException {
        List<Event> log = new ArrayList<>(Drawn.run(new MemoryTables(), 3, 3000));
        log.set(0, new Event.ClusterFormed(Cluster.ID, 0));
        Path live = directory.resolve("live");
        Path checkpoint = directory.resolve("checkpoint");
        try (LiveTables tables = new LiveTables(live)) {
            tables.rebuild(Optional.empty());
            int i = 0;
            while (!hasMore(log.get(i))) {
                apply(tables, i, log.get(i++));
            }
            assertTrue(i > 20, "too few events: " + i);
            tables.checkpoint(new Applied(1, i - 1), checkpoint);
            assertEquals(1, format(checkpoint));
            assertEquals(
                    List.of(
                            "default",
                            "volumes",
                            "names",
                            "requests",
                            "mirrors",
                            "locations",
                            "servers",
                            "devices",
                            "usage"),
                    RocksDB.listColumnFamilies(new Options(), checkpoint.toString()).stream()
                            .map(name -> new String(name, StandardCharsets.UTF_8))
                            .toList());
            apply(tables, i, log.get(i));
            tables.checkpoint(new Applied(1, i), directory.resolve("later"));
            assertEquals(2, format(directory.resolve("later")));
        }
    }

    /** An earlier version would drop the rule, and then acknowledge writes on a single copy. */
    @Test
    void aRuleForMirrorsRaisesTheFormatForGood(@TempDir Path directory) {
        VolumePolicy plain = new VolumePolicy(3, 1);
        List<VolumePolicy> policies =
                List.of(
                        plain.withMinCopies(2),
                        new VolumePolicy(3, 1, new VolumeLimits(500, 0, Duration.ZERO)));
        Path checkpoint = directory.resolve("checkpoint");
        try (Store store = Store.open(directory.resolve("live"))) {
            for (int i = 0; i < policies.size(); i++) {
                VolumeRow row =
                        new VolumeRow(
                                new VolumeId(i + 1),
                                "v" + i,
                                1 << 20,
                                1 << 20,
                                List.of(new ExtentId(i + 1)),
                                policies.get(i),
                                Lease.NEVER);
                store.apply(
                        new Applied(1, i),
                        tables -> {
                            tables.put(Schema.VOLUMES, row.id(), row);
                            return row;
                        });
            }
            store.checkpoint(checkpoint);
        }
        assertEquals(3, format(checkpoint));
    }

    /** An earlier version would drop the block size when it next writes the row. */
    @Test
    void aBlockSizeRaisesTheFormat(@TempDir Path directory) {
        VolumeRow row =
                new VolumeRow(
                                new VolumeId(1),
                                "v",
                                1 << 20,
                                1 << 20,
                                List.of(new ExtentId(1)),
                                new VolumePolicy(3, 1),
                                Lease.NEVER)
                        .withBlockBytes(4096);
        try (Store store = Store.open(directory.resolve("live"))) {
            store.apply(
                    new Applied(1, 1),
                    tables -> {
                        tables.put(Schema.VOLUMES, row.id(), row);
                        return row;
                    });
            store.checkpoint(directory.resolve("checkpoint"));
        }
        assertEquals(4, format(directory.resolve("checkpoint")));
    }

    /** Release 0.3.0 would drop the fields, or stay in a group whose leader trusts the level. */
    @Test
    void whatNeedsLevel17RaisesTheFormat(@TempDir Path directory) {
        VolumeId volume = new VolumeId(1);
        ExtentRow extent = ExtentRow.born(new ExtentId(1), volume, 0, List.of(new MirrorId(1)));
        List<BackupRow.InStore> other = List.of(new BackupRow.InStore(new SnapshotId(2), 3, "b"));
        List<Consumer<Tables>> changes =
                List.of(
                        t -> t.putTally(t.tally().withLevel(17)),
                        t ->
                                t.putCluster(
                                        new ClusterRow(
                                                Optional.empty(),
                                                t.cluster().next(),
                                                ClusterSettings.DEFAULT,
                                                0,
                                                t.cluster().spared(),
                                                true,
                                                0,
                                                true)),
                        t ->
                                t.put(
                                        Schema.EXTENTS,
                                        extent.id(),
                                        extent.withLosses(LossHistory.NONE.withTold(List.of(4L)))),
                        t ->
                                t.put(
                                        Schema.BACKUPS,
                                        volume,
                                        new BackupRow(
                                                volume, new SnapshotId(4), 5, "a", "db", other)),
                        t ->
                                t.put(
                                        Schema.TOKENS,
                                        1L,
                                        new TokenRow(
                                                        1,
                                                        "t",
                                                        "00",
                                                        Role.REPLICATION,
                                                        "",
                                                        Quota.NONE,
                                                        1,
                                                        2,
                                                        Optional.empty(),
                                                        0)
                                                .renewedAt(3)),
                        t ->
                                t.table(Schema.DELETION_SETTINGS)
                                        .put(
                                                DeletionSettings.KEY,
                                                new DeletionSettings(
                                                        Optional.empty(), false, true)));
        for (int i = 0; i < changes.size(); i++) {
            Consumer<Tables> change = changes.get(i);
            Path checkpoint = directory.resolve("checkpoint" + i);
            try (Store store = Store.open(directory.resolve("tables" + i))) {
                store.apply(
                        new Applied(1, 1),
                        tables -> {
                            change.accept(tables);
                            return true;
                        });
                store.checkpoint(checkpoint);
            }
            assertEquals(13, format(checkpoint), "change " + i);
        }
    }

    private static long format(Path directory) {
        try (Database database = Database.open(directory);
                SnapshotBytes bytes = new SnapshotBytes(database)) {
            return Keys.number(bytes.get(Database.DEFAULT, Keys.text("format")).orElseThrow());
        }
    }

    @Test
    void refusesTablesOfALaterFormat(@TempDir Path directory) {
        try (Database database = Database.open(directory);
                BatchBytes batch = new BatchBytes(database)) {
            batch.put(Database.DEFAULT, Keys.text("format"), Keys.number(Store.FORMAT + 1));
            batch.write();
            flush(database);
        }
        StorageException e =
                assertThrows(StorageException.class, () -> Store.open(directory).close());
        assertEquals(ErrorCode.WRONG_VERSION, e.code());
        assertTrue(String.valueOf(e.getMessage()).contains(directory.toString()), e.toString());
    }

    private static void flush(Database database) {
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            database.db().flush(wait);
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Path> tableFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(f -> f.toString().endsWith(".sst")).toList();
        }
    }

    @Test
    void refusesACheckpointWithADamagedFile(@TempDir Path directory) throws IOException {
        Path checkpoint = directory.resolve("checkpoint");
        try (LiveTables tables = new LiveTables(directory.resolve("live"))) {
            tables.rebuild(Optional.empty());
            apply(tables, 0, new Event.ClusterFormed(Cluster.ID, 0));
            tables.checkpoint(new Applied(1, 0), checkpoint);
            for (Path table : tableFiles(checkpoint)) {
                byte[] bytes = Files.readAllBytes(table);
                bytes[bytes.length / 3] ^= 0x40;
                Files.delete(table);
                Files.write(table, bytes);
            }
            StorageException e =
                    assertThrows(
                            StorageException.class, () -> tables.rebuild(Optional.of(checkpoint)));
            assertTrue(e.toString().contains("with an empty directory"), e.toString());
            assertEquals(ErrorCode.CORRUPT, e.code());
        }
    }

    @Test
    void refusesToReadWhileClosed(@TempDir Path directory) {
        LiveTables tables = new LiveTables(directory);
        StorageException e =
                assertThrows(StorageException.class, () -> tables.read(view -> view.cluster()));
        assertEquals(ErrorCode.UNAVAILABLE, e.code());
    }

    @ParameterizedTest
    @Seeds({4, 5})
    void holdsTheReplayOfTheEventsHoweverTheyAreBatched(long seed, @TempDir Path directory) {
        List<Stamped> log =
                Drawn.run(new MemoryTables(), seed, 2000).stream()
                        .map(event -> new Stamped(event, 1, true))
                        .toList();
        MemoryTables memory = new MemoryTables();
        memory.putTally(memory.tally().withLevel(Stamped.BATCHED));
        Random random = new Random(seed);
        try (LiveTables tables = new LiveTables(directory)) {
            tables.rebuild(Optional.empty());
            for (int from = 0; from < log.size(); ) {
                List<Stamped> batch =
                        log.subList(from, Math.min(log.size(), from + 2 + random.nextInt(30)));
                List<Stamped> decoded =
                        BatchCodec.events(ByteBuffer.wrap(BatchCodec.ofEvents(batch)));
                List<Outcome> alone = new ArrayList<>();
                batch.forEach(event -> alone.add(Chronicle.apply(memory, event)));
                assertEquals(
                        alone,
                        tables.apply(new Applied(1, from), t -> Chronicle.apply(t, decoded)));
                assertHolds(memory, tables);
                from += batch.size();
            }
        }
    }

    @Test
    void aSlowReaderLeavesNoOldServersForTheNext(@TempDir Path directory) {
        try (LiveTables tables = new LiveTables(directory)) {
            tables.rebuild(Optional.empty());
            apply(tables, 0, new Event.ClusterFormed(Cluster.ID, 0));
            assertEquals(
                    List.of(),
                    tables.read(view -> {
                        apply(
                                tables,
                                1,
                                ((Plan.Proposed)
                                                Planner.plan(
                                                        view, LeaderView.NOTHING, register(1, 1)))
                                        .event());
                        return view.servers().rows();
                    }));
            assertEquals(1, tables.read(view -> view.servers().rows()).size());
        }
    }
}
