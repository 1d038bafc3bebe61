package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.ops.backup.store.FaultyStore.Fault;
import io.ashlar.ops.backup.store.FaultyStore.Kind;
import io.ashlar.ops.cluster.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies between two stores in memory. Unless a test replaces them, they have different keys. */
class StoreCopyTest {

    private static final String DB = ModelVolume.NAME;
    private static final Progress SILENT =
            new Progress() {
                @Override
                public void show(double fraction, long bytes) {}

                @Override
                public void end() {}
            };

    private ModelBackups source = new ModelBackups(key("old"));
    private ModelBackups target = source.target(key("new"));

    private static Optional<BackupKey> key(String word) {
        return Optional.of(new BackupKey(word.repeat(11).getBytes(UTF_8)));
    }

    static StoreCopy.Result copy(Backups from, Backups to) {
        return new StoreCopy(from, to, new UUID(7, 7), () -> SILENT).run(from.volumes());
    }

    private StoreCopy.Result copy() {
        return copy(source.backups(), target.backups());
    }

    private void assertCopies(String... names) {
        StoreCopy.Result result = copy();
        assertEquals(Map.of(), result.failed());
        assertEquals(
                List.of(names),
                result.copied().stream().map(name -> name.substring(DB.length() + 1)).toList());
        target.assertRestores(target.names().toArray(String[]::new));
        assertEquals(List.of(), source.backups().holds(Optional.empty()));
    }

    /** Stores 13 blocks in all. */
    private void threeBackups() {
        source.volume.write(0, 0, 4).write(1, 5, 3).write(2, 99, 2);
        source.create("a");
        source.volume.write(0, 1, 2).trim(1, 6, 1);
        source.create("b");
        source.volume.write(1, 9, 2).trim(2, 99, 2);
        source.create("c");
    }

    private static long storedBlocks(ModelBackups model) {
        return model.store.list(DB + "/packs/").stream()
                .filter(pack -> pack.name().contains("-data-"))
                .mapToLong(pack -> pack.bytes() / Blocks.SIZE)
                .sum();
    }

    private static List<Root> descriptions(ModelBackups model) {
        return Roots.read(model.volumeStore()).readable().stream()
                .map(root -> root.at(new Place("", 0, 0)))
                .toList();
    }

    /** Backs up a snapshot that is later than all others, whichever store has them. */
    private Backup createLater(ModelBackups in, ModelVolume volume, String name) {
        source.store.advance(Duration.ofMinutes(1));
        return in.backups()
                .create(
                        source.snapshot(name, volume, source.store.instant()),
                        name,
                        false,
                        _ -> {});
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copiesKeepTheirDescriptionsAndStoreSharedDataOnce(boolean encrypted) {
        source = new ModelBackups(key("old").filter(_ -> encrypted));
        target = source.target(key("new"));
        threeBackups();
        ModelVolume.Snapshot labelled = source.snapshot("d");
        labelled.labels = Map.of("tier", "gold");
        labelled.owner = BackupOwner.TENANT;
        labelled.settings =
                Optional.of(new SavedVolume(8, Map.of("mirrors", "2"), "", true, List.of()));
        source.backups().create(labelled, "d", false, _ -> {});

        assertCopies("a", "b", "c", "d");

        assertEquals(descriptions(source), descriptions(target));
        assertEquals(13, storedBlocks(target));
        assertEquals(List.of(), target.store.names("/checkpoints/"));
        assertThrows(
                StorageException.class, () -> source.backups(target.store).list(Optional.of(DB)));
    }

    @Test
    void aRepeatedRunAndALaterBackupAddOnlyWhatIsNew() {
        threeBackups();
        assertCopies("a", "b", "c");
        assertCopies();
        assertEquals(3, copy().present());

        source.volume.write(0, 3, 1);
        source.create("d");
        assertCopies("d");
        assertEquals(14, storedBlocks(target));

        target.volume.write(1, 0, 1);
        createLater(target, target.volume, "e");
        target.assertRestores("e");
        assertEquals(15, storedBlocks(target));
    }

    @Test
    void comparesTheBlocksIfTheSourceNoLongerHasACopiedBackup() {
        threeBackups();
        assertCopies("a", "b", "c");
        source.volume.write(0, 3, 2);
        source.create("d");
        prune(source.backups(), DB, 1);

        assertCopies("d");

        assertEquals(15, storedBlocks(target));
    }

    @Test
    void aFullBackupSharesNothingInTheTargetEither() {
        source.volume.write(0, 0, 4);
        source.create("a");
        assertCopies("a");
        source.backups().create(source.snapshot("b"), "b", true, _ -> {});
        prune(source.backups(), DB, 1);

        assertCopies("b");

        assertEquals(8, storedBlocks(target));
    }

    @Test
    void copiesAreRightWhileBothStoresArePrunedAndRepacked() {
        source = new ModelBackups();
        target = source.target(Optional.empty());
        Random random = new Random(1);
        for (int step = 0; step < 120; step++) {
            for (int change = random.nextInt(4); change >= 0; change--) {
                source.volume.write(random.nextInt(2), random.nextInt(90), 1 + random.nextInt(70));
                source.volume.trim(random.nextInt(2), random.nextInt(150), random.nextInt(40));
            }
            source.create("b" + step);
            if (random.nextBoolean()) {
                prune(source.backups(), DB, 1 + random.nextInt(3));
            }
            if (random.nextBoolean()) {
                assertEquals(Map.of(), copy().failed());
                assertEquals("b" + step, target.names().getLast());
                target.assertRestores(source.names().toArray(String[]::new));
                prune(target.backups(), DB, 1 + random.nextInt(3));
            }
        }
    }

    /** Runs a copy through a faulty view of one store. Returns the requests to that store. */
    private int copyWith(
            boolean inSource,
            Fault fault,
            IntConsumer beforeRequest,
            Consumer<StoreCopy.Result> check) {
        FaultyStore faulty =
                new FaultyStore((inSource ? source : target).store, fault, beforeRequest);
        StorageException.unless(
                        ErrorCode.UNAVAILABLE,
                        () ->
                                copy(
                                        source.backups(inSource ? faulty : source.store),
                                        target.backups(inSource ? target.store : faulty)))
                .ifPresent(check);
        return faulty.requests();
    }

    /** Runs a test for each request of a copy to one store, on new stores without keys. */
    private void atEachRequest(boolean inSource, IntConsumer test) {
        source = new ModelBackups();
        threeBackups();
        ModelBackups original = source;
        int requests = 0;
        for (int request = -1; request < requests; request++) {
            source = original.copy();
            target = source.target(Optional.empty());
            if (request < 0) {
                requests =
                        copyWith(
                                inSource,
                                Fault.NONE,
                                _ -> {},
                                result -> assertEquals(3, result.copied().size()));
            } else {
                try {
                    test.accept(request);
                } catch (AssertionError | StorageException e) {
                    throw new AssertionError("at request " + request + ": " + e.getMessage(), e);
                }
            }
        }
    }

    private void failsAndResumes(boolean inSource, Kind kind) {
        atEachRequest(
                inSource,
                request -> {
                    copyWith(
                            inSource,
                            new Fault(request, kind),
                            _ -> {},
                            result -> {
                                if (result.failed().isEmpty()) {
                                    assertEquals(source.names(), target.names());
                                }
                            });
                    target.assertRestores(target.names().toArray(String[]::new));
                    target.store.advance(Duration.ofMinutes(16));

                    assertEquals(Map.of(), copy().failed());

                    assertEquals(descriptions(source), descriptions(target));
                    target.assertRestores("a", "b", "c");
                    assertEquals(List.of(), source.backups().holds(Optional.empty()));
                });
    }

    @ParameterizedTest
    @EnumSource
    void resumesAfterAFaultOfAnyRequestToTheSource(Kind kind) {
        failsAndResumes(true, kind);
    }

    @ParameterizedTest
    @EnumSource
    void resumesAfterAFaultOfAnyRequestToTheTarget(Kind kind) {
        failsAndResumes(false, kind);
    }

    @Test
    void aKilledCopyLosesOnlyTheDataSinceItsLastCheckpoint() {
        atEachRequest(
                false,
                request -> {
                    copyWith(false, new Fault(request, Kind.KILLS), _ -> {}, _ -> {});
                    target.store.advance(Duration.ofMinutes(16));
                    copy();
                    assertTrue(storedBlocks(target) <= 13 + 4, "the largest part has four blocks");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSourceMayBePrunedAtAnyMoment(boolean readOnly) {
        atEachRequest(
                true,
                request -> {
                    ObjectStore view =
                            new FaultyStore(
                                    readOnly ? source.readOnly() : source.store,
                                    Fault.NONE,
                                    now -> {
                                        if (now == request) {
                                            prune(source.backups(), DB, 1);
                                        }
                                    });

                    assertEquals(Map.of(), copy(source.backups(view), target.backups()).failed());

                    target.assertRestores("c");
                    target.assertRestores(target.names().toArray(String[]::new));
                    assertEquals(List.of(), source.backups().holds(Optional.empty()));
                });
    }

    @Test
    void aPruningThatTakesOverTheTargetsLockDamagesNoCopy() {
        atEachRequest(
                false,
                request -> {
                    copyWith(
                            false,
                            Fault.NONE,
                            now -> {
                                if (now == request && !target.store.names("/backups/").isEmpty()) {
                                    target.store.advance(Duration.ofMinutes(16));
                                    prune(target.backups(), DB, 1);
                                }
                            },
                            _ -> {});
                    target.assertRestores(target.names().toArray(String[]::new));

                    assertEquals(Map.of(), copy().failed());
                    target.assertRestores("a", "b", "c");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"-data-", "-maps-"})
    void noCopyIsVisibleIfTheTargetChangesWhatItStores(String packs) {
        threeBackups();
        ObjectStore lying =
                new ForwardingStore(target.store) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        super.write(name, bytes);
                        if (name.contains("/packs/") && name.contains(packs)) {
                            target.store.flip(name, -1);
                        }
                    }
                };

        assertEquals(
                Set.of("db@a", "db@b", "db@c"),
                copy(source.backups(), target.backups(lying)).failed().keySet());
        assertEquals(List.of(), target.names());

        assertCopies("a", "b", "c");
    }

    @Test
    void aRootThatTheTargetDropsIsReported() {
        source.create("a");
        ObjectStore lying =
                new ForwardingStore(target.store) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        if (!name.contains("/backups/")) {
                            super.write(name, bytes);
                        }
                    }
                };

        assertEquals(
                Set.of("db@a"), copy(source.backups(), target.backups(lying)).failed().keySet());
    }

    @Test
    void aDamagedBackupIsReportedAndTheOthersAreCopied() {
        threeBackups();
        source.create("d");
        source.store.flip(source.packOf("a", 2, 99), -1);
        source.store.flip(DB + "/backups/d", -1);

        StoreCopy.Result result = copy();

        assertEquals(Set.of("db@a", "db@b", "db@d"), result.failed().keySet());
        assertEquals(List.of("c"), target.names());
        target.assertRestores("c");
    }

    @Test
    void aCopyThatIsKnownToBeDamagedIsRepaired() {
        threeBackups();
        assertCopies("a", "b", "c");
        target.store.flip(target.packOf("a", 2, 99), -1);
        assertEquals(List.of("a", "b"), target.verify());

        assertCopies("a", "b");

        assertEquals(descriptions(source), descriptions(target));
    }

    @Test
    void anotherBackupWithTheSameNameIsNotReplaced() {
        threeBackups();
        target.backups()
                .create(
                        new ModelVolume(ModelVolume.CLUSTER, 2)
                                .write(0, 0, 1)
                                .snapshot(MemoryStore.START),
                        "b",
                        false,
                        _ -> {});
        byte[] other = target.store.read(DB + "/backups/b");

        assertContains(copy().failed().toString(), "db@b=the target has another backup");

        assertArrayEquals(other, target.store.read(DB + "/backups/b"));
        target.assertRestores("a", "c");
    }

    @Test
    void refusesATargetWithoutAKeyAndTheSourceItself() {
        threeBackups();
        target = source.target(Optional.empty());

        assertContains(assertThrows(StorageException.class, this::copy).toString(), "needs a key");
        assertContains(
                assertThrows(StorageException.class, () -> copy(source.backups(), source.backups()))
                        .toString(),
                "same store");
        assertEquals(List.of(), target.store.names(""));
    }

    @Test
    void aVolumeThatIsLockedInTheTargetIsReported() {
        threeBackups();
        try (VolumeLock _ = VolumeLock.take(target.volumeStore())) {
            assertContains(copy().failed().toString(), "db=another command");
        }
        assertCopies("a", "b", "c");
    }

    @Test
    void copiesFromBeforeARollbackStayOlderThanTheTargetsOwnBackups() {
        source.volume.write(0, 0, 2);
        ModelVolume rolledBack = source.volume.copy();
        createLater(source, source.volume.write(0, 0, 1), "a");
        createLater(source, source.volume.write(0, 1, 1), "b");
        createLater(target, rolledBack.write(0, 5, 1), "c");

        assertCopies("a", "b");
        createLater(target, rolledBack.write(0, 6, 1), "d");

        assertEquals(List.of("a", "b", "c", "d"), target.names());
        target.assertRestores("d");
    }

    @Test
    void aLaterTimelineOfTheSourceIsMergedWithTheTargetsOwnBackups() {
        ModelVolume rolledBack = source.volume.write(0, 0, 2).copy();
        createLater(source, source.volume.write(0, 0, 1), "a");
        createLater(source, rolledBack.write(0, 1, 1), "b");
        createLater(target, rolledBack.write(0, 2, 1), "c");
        createLater(source, rolledBack.write(0, 3, 1), "d");
        createLater(target, rolledBack.write(0, 4, 1), "e");

        assertCopies("a", "b", "d");

        assertEquals(List.of("a", "b", "c", "d", "e"), target.names());
    }

    @Test
    void aBackupThatWouldBeOutOfOrderIsRefused() {
        ModelVolume rolledBack = source.volume.write(0, 0, 2).copy();
        createLater(source, source.volume, "a");
        assertCopies("a");
        source.volume.snapshot(MemoryStore.START);
        createLater(source, source.volume.write(0, 0, 1), "b");
        rolledBack.snapshot(MemoryStore.START);
        createLater(target, rolledBack.write(0, 1, 1), "c");

        assertContains(copy().failed().toString(), "db@b=it is of another history");
        assertEquals(List.of("a", "c"), target.names());
    }

    @Test
    void anEarlierVolumeWithTheSameNameStaysEarlier() {
        threeBackups();
        createLater(target, new ModelVolume(ModelVolume.CLUSTER, 2).write(0, 0, 1), "d");

        assertCopies("a", "b", "c");

        assertEquals(List.of("a", "b", "c", "d"), target.names());
    }

    @Test
    void aClusterIsRestoredAndPrunedFromTheCopyAsFromTheSource() {
        ModelCluster first = new ModelCluster(source, 1);
        first.create("db", "log");
        first.backUp("db");
        ModelCluster second = first.another(2);
        second.restore(second.plan(), false);
        second.backUp("db");
        second.rename("log", "journal");
        second.saveRecord();
        source.backups().saveTables(second.id, new byte[] {1});
        source.backups().saveTables(second.id, new byte[] {2});
        target.store.advance(Duration.between(target.store.instant(), source.store.instant()));

        assertEquals(4, copy().copied().size());
        List<ObjectStore.Entry> written = target.store.list("_");
        copy();

        assertEquals(written, target.store.list("_"));
        RestorePlan plan = new ModelCluster(target, 3).plan();
        assertEquals(first.another(3).plan().record(), plan.record());
        assertEquals(Set.of("db", "journal"), ModelCluster.chosen(plan).keySet());
        assertArrayEquals(new byte[] {2}, target.backups().tables(Optional.empty()));
        assertEquals(
                1,
                target.backups()
                        .prune(
                                DB,
                                BackupTask.Keep.newest(1),
                                Optional.of(second.id.toString()),
                                false,
                                () -> {})
                        .deleted()
                        .size());
    }

    @Test
    void anOlderRecordDoesNotDisplaceTheTargetsOwn() {
        ModelCluster cluster = new ModelCluster(source, 1);
        for (String name : List.of("db", "log", "web")) {
            cluster.create(name);
            cluster.saveRecord();
        }
        cluster.delete("web");
        ClusterRecords records = target.backups().records(cluster.id.toString());
        ClusterRecords.Version own =
                new ClusterRecords.Version(cluster.tick().toEpochMilli(), "/new", cluster.record());
        records.save(own);

        copy();

        assertEquals(4, target.store.names("/records/").size());
        assertEquals(Optional.of(own), records.at(Optional.empty()));
    }
}
