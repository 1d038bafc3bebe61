package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.MissingData;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The promises of the backup page, on a store that loses, damages and refuses things. */
class BackupPromisesTest {
    private static final Optional<BackupKey> KEY = Optional.of(new BackupKey(new byte[32]));

    private final ModelBackups model = new ModelBackups(KEY);
    private final MemoryStore store = model.store;

    @BeforeEach
    void aFirstBackup() {
        model.volume.write(0, 0, 200).write(2, 90, 11);
        model.create("monday");
        model.volume.write(0, 70, 1);
    }

    /** How many blocks of data were sent for a backup. */
    private long blocks(Backup backup) {
        String data = backup.map().pack().replaceAll("-maps-.*", "-data-");
        return store.list(data).stream().mapToLong(ObjectStore.Entry::bytes).sum() / Blocks.SIZE;
    }

    /** A view of the store that runs an action before each write to a directory. */
    private ObjectStore before(String directory, Runnable action) {
        return new ForwardingStore(store) {
            @Override
            public void write(String name, byte[] bytes) {
                if (name.contains(directory)) {
                    action.run();
                }
                super.write(name, bytes);
            }
        };
    }

    /** A view of the store that fails from the given data pack on. */
    private ObjectStore failingAt(int dataPack, ErrorCode code) {
        return new ForwardingStore(store) {
            private int packs;

            @Override
            public void write(String name, byte[] bytes) {
                if (name.contains("-data-") && packs++ >= dataPack) {
                    throw new StorageException(code, "the store fails");
                }
                super.write(name, bytes);
            }
        };
    }

    @Nested
    class ABackupThatSucceededCanBeRestored {
        @Test
        void whenAPackOfItsBaseIsMissing() {
            store.delete(model.packOf("monday", 0, 130));
            assertEquals(64 + 1, blocks(model.create("tuesday")));
            model.assertRestores("tuesday");
        }

        @Test
        void whenAPackOfItsBaseIsTruncated() {
            String pack = model.packOf("monday", 0, 130);
            store.write(pack, store.read(pack, 0, 5000));
            model.create("tuesday");
            model.assertRestores("tuesday");
        }

        @Test
        void whenVerificationFoundDamageInItsBase() {
            store.flip(model.packOf("monday", 2, 90), 1000);
            assertEquals(List.of("monday"), model.verify());
            assertEquals(11 + 1, blocks(model.create("tuesday")));
            model.assertRestores("tuesday");
        }

        @Test
        void whenARestoreFoundDamageInItsBase() {
            store.flip(model.packOf("monday", 2, 90), 1000);
            assertFails(
                    ErrorCode.CORRUPT,
                    "is damaged at",
                    () ->
                            model.backups()
                                    .restoreTo(
                                            model.find("monday"),
                                            RestoreTarget.DISCARD,
                                            false,
                                            _ -> {}));
            model.create("tuesday");
            model.assertRestores("tuesday");
        }

        @Test
        void whenAMapOfItsBaseTurnsOutToBeDamaged() {
            Place leaf = model.leafPlace("monday", 0);
            store.flip(leaf.pack(), leaf.offset() + 5);
            model.create("tuesday");
            model.assertRestores("tuesday");
        }

        @Test
        void whenEveryPackOfItsBaseIsMissing() {
            store.deleteAll(store.names("/packs/"));
            assertEquals(211, blocks(model.create("tuesday")));
            model.assertRestores("tuesday");
        }

        @Test
        void whenItIsFullAndAllEarlierPacksAreLost() {
            List<String> earlier = store.names("/packs/");
            model.backups().create(model.snapshot("full"), "full", true, _ -> {});
            store.deleteAll(earlier);
            model.assertRestores("full");
        }

        @Test
        void whenTheClusterHasGoneBackInTime() {
            ModelVolume restored = model.volume.copy();
            for (String name : List.of("tuesday", "wednesday")) {
                model.volume.write(0, 1, 1);
                model.create(name);
            }
            for (String name : List.of("thursday", "friday")) {
                restored.write(1, name.length(), 1);
                model.backups()
                        .create(
                                model.snapshot(name, restored, store.instant()),
                                name,
                                false,
                                _ -> {});
            }
            assertEquals(
                    List.of("monday", "tuesday", "wednesday", "thursday", "friday"), model.names());
            model.assertRestores("thursday", "friday");
            assertEquals(1, blocks(model.find("friday")));
        }

        @Test
        void whenItResumesFromALaterSnapshotAfterAPruning() {
            model.volume.write(1, 0, 640);
            assertFails(
                    ErrorCode.UNAVAILABLE,
                    "fails",
                    () ->
                            model.create(
                                    model.backups(failingAt(9, ErrorCode.UNAVAILABLE)),
                                    "interrupted"));
            prune(model.backups(), "db", 1);
            model.volume.write(1, 3, 1).trim(1, 10, 2).trim(1, 600, 5).trim(0, 0, 1).write(2, 0, 1);
            assertEquals(640 - 8 * 64 - 5 + 2, blocks(model.create("tuesday")));
            model.assertRestores("monday", "tuesday");
            assertEquals(List.of(), store.names("/checkpoints/"));
        }

        @Test
        void whenItResumesAfterItsIncompleteLastBlockWasTrimmed() {
            model.volume.write(2, 100, 1);
            ObjectStore refusingRoots =
                    before(
                            "/backups/",
                            () -> {
                                throw new StorageException(
                                        ErrorCode.UNAVAILABLE, "the store fails");
                            });
            assertFails(
                    ErrorCode.UNAVAILABLE,
                    "fails",
                    () -> model.create(model.backups(refusingRoots), "interrupted"));
            model.volume.trim(2, 100, 1);
            model.create("tuesday");
            model.assertRestores("tuesday");
        }

        @Test
        void whenAFrozenCommandOverwritesItsRoot() {
            ModelVolume.Snapshot tuesday = model.snapshot("tuesday");
            ObjectStore frozen =
                    before(
                            "/backups/",
                            () -> {
                                store.deleteAll(store.names("/lock"));
                                model.backups().create(tuesday, "tuesday", true, _ -> {});
                                prune(model.backups(), "db", 1);
                            });
            assertFails(
                    ErrorCode.CONFLICT,
                    "taken over",
                    () -> model.backups(frozen).create(tuesday, "tuesday", false, _ -> {}));
            model.assertRestores("tuesday");
        }

        @Test
        void whenAnEarlierReleaseTakesTheLockOver() {
            ObjectStore frozen =
                    before("/checkpoints/", () -> store.write("db/lock", new byte[] {1}));
            assertFails(
                    ErrorCode.CONFLICT,
                    "taken over",
                    () -> model.create(model.backups(frozen), "tuesday"));
            assertEquals(1, store.read("db/lock").length);
        }

        @Test
        void whenItsRequestsRunConcurrently() {
            Backups concurrent =
                    model.backups(
                            store,
                            new Environment(
                                    ModelBackups.PACK_BYTES,
                                    Executors::newVirtualThreadPerTaskExecutor,
                                    store,
                                    ModelBackups.ANONYMOUS,
                                    _ -> {},
                                    "",
                                    Optional.empty()));
            Random random = new Random(5);
            for (int day = 0; day < 30; day++) {
                model.volume
                        .write(random.nextInt(2), random.nextInt(300), 1 + random.nextInt(200))
                        .trim(random.nextInt(2), random.nextInt(300), random.nextInt(200));
                Backup backup = model.create(concurrent, "day-" + day);
                prune(concurrent, "db", 2);
                ModelVolume.Restored restored = new ModelVolume.Restored();
                concurrent.restoreTo(backup, restored, false, _ -> {});
                assertEquals(model.content(backup.name()), restored.content());
            }
        }
    }

    @Nested
    class NothingThatAKeptBackupNeedsIsDeleted {
        @Test
        void byBackupsOfALaterVolumeWithTheSameName() {
            ModelVolume namesake = new ModelVolume(ModelVolume.CLUSTER, 2);
            for (String name : List.of("empty-1", "empty-2", "empty-3")) {
                model.backups()
                        .create(
                                model.snapshot(name, namesake, MemoryStore.START.minusSeconds(1)),
                                name,
                                false,
                                _ -> {});
            }
            assertEquals(List.of("empty-1"), prune(model.backups(), "db", 2).deleted());
            assertEquals(List.of("monday", "empty-2", "empty-3"), model.names());
            model.assertRestores("monday");
        }

        @Test
        void byPruningForAnotherCluster() {
            model.create("tuesday");
            ClusterId other = new ClusterId(new UUID(2, 2));
            BackupTask.Keep one = BackupTask.Keep.newest(1);
            Backups backups = model.backups();
            assertFails(
                    ErrorCode.WRONG_CLUSTER,
                    "another cluster",
                    () -> backups.prune("db", one, Optional.of(other.toString()), false, () -> {}));
            assertFails(
                    ErrorCode.WRONG_CLUSTER,
                    "another cluster",
                    () -> backups.requireOwnCluster(other, "db"));
            ModelVolume foreign = new ModelVolume(other, 1);
            for (String name : List.of("other-1", "other-2")) {
                backups.create(
                        model.snapshot(name, foreign, store.instant()), name, false, _ -> {});
            }
            assertFails(ErrorCode.WRONG_CLUSTER, "several clusters", () -> prune(backups, "db", 1));
            assertEquals(
                    List.of("other-1"),
                    backups.prune("db", one, Optional.of(other.toString()), false, () -> {})
                            .deleted());
            model.assertRestores("monday", "tuesday");
        }

        @Test
        void becauseOfABackupsDate() {
            model.backups()
                    .create(
                            model.snapshot(
                                    "future",
                                    model.volume,
                                    store.instant().plus(Duration.ofDays(2000))),
                            "future",
                            false,
                            _ -> {});
            assertFails(
                    ErrorCode.INVALID, "clocks is wrong", () -> prune(model.backups(), "db", 1));
            model.create("wednesday");
            assertFails(
                    ErrorCode.INVALID,
                    "a clock was wrong",
                    () ->
                            model.backups()
                                    .prune(
                                            "db",
                                            new BackupTask.Keep(0, 0, 1, 0, 0),
                                            Optional.empty(),
                                            false,
                                            () -> {}));
            assertEquals(List.of("monday", "future"), prune(model.backups(), "db", 1).deleted());
        }

        @Test
        void becauseAnOldSnapshotIsSavedAfterAMisdatedBackup() {
            ModelVolume.Snapshot old = model.snapshot("old");
            model.backups()
                    .create(
                            model.snapshot(
                                    "misdated", model.volume, MemoryStore.START.minusSeconds(60)),
                            "misdated",
                            false,
                            _ -> {});
            model.backups()
                    .create(
                            model.snapshot("newest", model.volume, store.instant().plusSeconds(60)),
                            "newest",
                            false,
                            _ -> {});
            model.backups().create(old, "old", false, _ -> {});
            prune(model.backups(), "db", 1);
            assertEquals(List.of("newest"), model.names());
        }

        @Test
        void underAnotherNameOfItsDirectory() {
            ModelBackups plain = new ModelBackups();
            plain.volume.write(0, 0, 1);
            plain.create("monday");
            for (String name : plain.store.names("db/")) {
                plain.store.write(name.replace("db/", "copy/"), plain.store.read(name));
            }
            List<String> packs = plain.store.names("/packs/");
            assertFails(
                    ErrorCode.CORRUPT,
                    "a backup of volume 'db'",
                    () -> prune(plain.backups(), "copy", 1));
            assertEquals(packs, plain.store.names("/packs/"));
        }

        @Test
        void whenAProxyReturnsAPageInsteadOfARoot() {
            model.volume.write(0, 0, 200);
            model.create("tuesday");
            ObjectStore proxy =
                    new ForwardingStore(store) {
                        @Override
                        public byte[] read(String name) {
                            return name.endsWith("/monday")
                                    ? "<html>".getBytes(StandardCharsets.UTF_8)
                                    : super.read(name);
                        }
                    };
            assertFails(ErrorCode.UNAVAILABLE, "proxy", () -> prune(model.backups(proxy), "db", 5));
            model.assertRestores("monday");
        }

        @Test
        void byAFrozenCommandThatFoundACheckpointObsolete() {
            model.volume.write(1, 0, 100);
            Backup tuesday =
                    model.create(
                            model.backups(
                                    new ForwardingStore(store) {
                                        @Override
                                        public void delete(String name) {
                                            if (!name.contains("/checkpoints/")) {
                                                super.delete(name);
                                            }
                                        }
                                    }),
                            "tuesday");
            ObjectStore frozen =
                    new ForwardingStore(store) {
                        @Override
                        public void delete(String name) {
                            if (name.contains("/checkpoints/")) {
                                store.deleteAll(store.names("/lock"));
                                model.create("wednesday");
                            }
                            super.delete(name);
                        }
                    };
            assertFails(
                    ErrorCode.CONFLICT,
                    "taken over",
                    () -> model.backups(frozen).delete("db", tuesday.name()));
            model.assertRestores("monday", "wednesday");
        }

        @Test
        void inFavourOfADamagedBackup() {
            model.create("tuesday");
            store.delete(model.packOf("tuesday", 0, 70));
            assertEquals(List.of(), prune(model.backups(), "db", 1).deleted());
            model.assertRestores("monday");
        }

        @Test
        void inFavourOfABackupWhoseDamageIsNotKnownYet() {
            model.create("tuesday");
            model.volume.write(1, 0, 1);
            model.create("wednesday");
            store.flip(model.packOf("wednesday", 1, 0), 100);
            assertEquals(List.of("monday"), prune(model.backups(), "db", 1).deleted());
            model.assertRestores("tuesday");
            assertTrue(model.warnings.getLast().contains("'db@wednesday' is damaged"));
            model.create("thursday");
            model.assertRestores("thursday");
        }

        @Test
        void inFavourOfBackupsThatShareUnknownDamage() {
            model.create("tuesday");
            model.volume.write(1, 0, 1);
            model.create("wednesday");
            store.flip(model.packOf("tuesday", 0, 70), 100);
            assertEquals(List.of(), prune(model.backups(), "db", 1).deleted());
            model.assertRestores("monday");
        }

        @Test
        void andPruningDoesNotReadSharedDataToCheckThat() {
            model.create("tuesday");
            String shared = model.packOf("monday", 0, 64);
            ObjectStore view =
                    new ForwardingStore(store) {
                        @Override
                        public byte[] read(String name, long offset, int length) {
                            assertNotEquals(shared, name);
                            return super.read(name, offset, length);
                        }
                    };
            assertEquals(List.of("monday"), prune(model.backups(view), "db", 1).deleted());
        }

        @Test
        void byTheBackupsOfAClusterThatWasRolledBack() {
            ModelVolume rolledBack = model.volume.copy();
            model.volume.write(1, 0, 1);
            model.create("tuesday");
            for (String name : List.of("wednesday", "thursday")) {
                model.backups()
                        .create(
                                model.snapshot(name, rolledBack, store.instant()),
                                name,
                                false,
                                _ -> {});
            }
            prune(model.backups(), "db", 1);
            assertEquals(List.of("tuesday", "thursday"), model.names());
            model.assertRestores("tuesday");
        }

        @Test
        void byTheScheduledRunThatHasJustMadeIt() {
            ModelVolume.Snapshot scheduled = model.snapshot("scheduled");
            model.create("manual");
            Backup made = model.backups().create(scheduled, "scheduled", false, _ -> {});
            model.backups().pruneAfter(made, BackupTask.Keep.newest(1), Set.of(9L));
            assertEquals(List.of("scheduled", "manual"), model.names());
        }

        @Test
        void whileARootIsUnreadable() {
            model.volume.write(0, 0, 200);
            model.create("tuesday");
            byte[] root = store.read("db/backups/monday");
            store.write("db/backups/monday", new byte[0]);
            assertFails(
                    ErrorCode.CORRUPT,
                    "ashlar backup delete db@monday",
                    () -> prune(model.backups(), "db", 5));
            store.write("db/backups/monday", root);
            model.assertRestores("monday");
            store.flip("db/backups/monday", 0);
            assertTrue(model.backups().delete("db", "monday").bytes() > 200 * Blocks.SIZE);
            model.assertRestores("tuesday");
        }

        @Test
        void whenNoRootIsListed() {
            store.delete("db/backups/monday");
            List<String> before = store.names("");
            assertFails(ErrorCode.NOT_FOUND, "no backup", () -> prune(model.backups(), "db", 1));
            assertEquals(before, store.names(""));
        }

        @Test
        void byADryRun() {
            model.volume.write(0, 0, 200);
            model.create("tuesday");
            Backups.Pruned planned =
                    model.backups(model.readOnly())
                            .prune(
                                    "db",
                                    BackupTask.Keep.newest(1),
                                    Optional.empty(),
                                    true,
                                    () -> {});
            assertEquals(prune(model.backups(), "db", 1), planned);
        }
    }

    @Nested
    class VerificationPassesOnlyWhatItHasRead {
        @Test
        void soItFindsDamageInEveryObjectThatABackupNeeds() {
            prune(model.backups(), "db", 1);
            Backup backup = model.find("monday");
            List<Place> frames = new ArrayList<>(List.of(backup.map()));
            model.volumeStore()
                    .map(backup)
                    .parts()
                    .values()
                    .forEach(part -> {
                        frames.add(part.place());
                        frames.addAll(model.volumeStore().leaf(part.place()).byChunk().keySet());
                    });
            assertEquals(1 + 2 + 5, frames.size());
            for (Place frame : frames) {
                for (int offset :
                        List.of(0, 20, frame.offset(), frame.offset() + frame.length() - 1)) {
                    store.flip(frame.pack(), offset);
                    assertEquals(List.of("monday"), model.verify(), frame + " at " + offset);
                    store.flip(frame.pack(), offset);
                }
            }
            assertEquals(List.of(), model.verify());
        }

        @Test
        void soItFailsWithTheStore() {
            Backup backup = model.find("monday");
            FaultyStore counting = new FaultyStore(store, FaultyStore.Fault.NONE, _ -> {});
            model.backups(counting).verify(List.of(backup));
            for (int request = 0; request < counting.requests(); request++) {
                Backups failing =
                        model.backups(
                                new FaultyStore(
                                        store,
                                        new FaultyStore.Fault(request, FaultyStore.Kind.FAILS),
                                        _ -> {}));
                assertFails(
                        ErrorCode.UNAVAILABLE, "injected", () -> failing.verify(List.of(backup)));
            }
        }

        @Test
        void alsoIfItReadsTheMapsInSeveralPasses() {
            model.volume.write(1, 0, 1).write(2, 0, 1);
            model.create("tuesday");
            store.flip(model.packOf("tuesday", 2, 0), 100);
            List<Backups.Checked> checked =
                    new Verification(model.volumeStore(), 1).run(model.list());
            assertEquals(
                    List.of(0, 1), checked.stream().map(backup -> backup.damage().size()).toList());
        }

        @Test
        void soItFailsIfTheStoreDisappears() {
            List<Backup> listed = model.list();
            store.deleteAll(store.names(""));
            assertFails(
                    ErrorCode.UNAVAILABLE, "still mounted", () -> model.backups().verify(listed));
        }

        @Test
        void butABackupThatAPruningMovedIsNotDamaged() {
            model.volume.trim(0, 1, 190);
            Backup before = model.create("tuesday");
            prune(model.backups(), "db", 1);
            assertNotEquals(before.map(), model.find("tuesday").map());
            assertEquals(List.of(), model.backups().verify(List.of(before)).getFirst().damage());
            assertTrue(model.restores(before));
        }
    }

    @Test
    void aPruningDuringARestoreDoesNotHideAFailedFlush() {
        model.volume.trim(0, 1, 190);
        Backup before = model.create("tuesday");
        String pack = model.packOf("tuesday", 0, 191);
        ObjectStore pruned =
                new ForwardingStore(store) {
                    @Override
                    public byte[] read(String name, long offset, int length) {
                        if (name.equals(pack) && model.names().size() > 1) {
                            prune(model.backups(), "db", 1);
                        }
                        return super.read(name, offset, length);
                    }
                };
        RestoreTarget target =
                new RestoreTarget() {
                    private boolean reported;

                    @Override
                    public void write(long offset, byte[] data, int from, int count) {}

                    @Override
                    public void flush() {
                        if (!reported) {
                            reported = true;
                            throw new StorageException(ErrorCode.IO, "writes were lost");
                        }
                    }
                };
        assertFails(
                ErrorCode.IO,
                "writes were lost",
                () -> model.backups(pruned).restoreTo(before, target, true, _ -> {}));
        assertFalse(store.names("").contains(pack), "the pruning has moved the data");
        assertNotEquals(before.map(), model.find("tuesday").map());
    }

    @Nested
    class ADamagedStore {
        @Test
        void restoresWhatItCanAndListsTheRest() {
            store.delete(model.packOf("monday", 0, 64));
            store.flip(model.packOf("monday", 0, 128), 500);
            store.flip(model.packOf("monday", 2, 90), 500);
            ModelVolume.Restored restored = new ModelVolume.Restored();
            List<MissingData.Range> skipped =
                    model.backups(model.readOnly())
                            .restoreTo(model.find("monday"), restored, true, _ -> {});
            assertEquals(
                    List.of(
                            new MissingData.Range(64L * Blocks.SIZE, 128L * Blocks.SIZE),
                            new MissingData.Range(
                                    2 * Leaf.BYTES + 90L * Blocks.SIZE, 10L * Blocks.SIZE + 512)),
                    skipped);
            Map<Long, ByteBuffer> expected = model.content("monday");
            expected.keySet()
                    .removeIf(block -> (block >= 64 && block < 192) || block > Leaf.BLOCKS);
            assertEquals(expected, restored.content());
            assertTrue(model.warnings.getFirst().contains("--full"), model.warnings.toString());
        }

        @Test
        void isRepairedWhereTheVolumeHasNotChanged() {
            model.create("tuesday");
            store.delete(model.packOf("monday", 0, 64));
            Place leaf = model.leafPlace("monday", 2);
            store.flip(leaf.pack(), leaf.offset());
            model.volume.write(0, 0, 1);
            assertEquals(List.of("monday", "tuesday"), model.verify());
            model.backups().repair(model.snapshot("repair"), "repair", _ -> {});
            model.assertRestores("tuesday", "repair");
            assertEquals(List.of("monday"), model.verify());
        }

        @Test
        void keepsTheBlocksThatARepairCouldRecover() {
            store.delete(model.packOf("monday", 0, 64));
            model.backups().repair(model.snapshot("repair"), "repair", _ -> {});
            assertEquals(
                    List.of(new MissingData.Range(70L * Blocks.SIZE, Blocks.SIZE)),
                    model.backups()
                            .restoreTo(model.find("monday"), RestoreTarget.DISCARD, true, _ -> {}));
        }

        @Test
        void namesAnUnreadableRootAndDoesNotPassOverANewerOne() {
            String later = Backups.nameAt(store.instant());
            model.create(later);
            store.flip("db/backups/" + later, -1);
            Backups.Listing listing = model.backups(model.readOnly()).listing(Optional.empty());
            assertEquals(List.of(model.find("monday")), listing.backups());
            assertEquals(
                    List.of(later),
                    listing.unreadable().stream().map(Backups.Unreadable::name).toList());
            assertFails(
                    ErrorCode.CORRUPT,
                    "newest readable backup is 'db@monday'",
                    () -> model.backups().find("db", Optional.empty()));
        }

        @Test
        void worksWithoutItsLabelButOnlyWithTheRightKey() {
            store.delete("db/store.json");
            Backups keyless =
                    new Backups(
                            store, Optional.empty(), new PlainCompression(), Environment.system());
            assertFails(ErrorCode.CORRUPT, "is --key right?", () -> keyless.list(Optional.empty()));
            model.assertRestores("monday");
            model.create("tuesday");
            assertFails(ErrorCode.INVALID, "add --key", () -> keyless.list(Optional.empty()));
        }

        @Test
        void keepsAndIgnoresStrayFiles() {
            List<String> strays =
                    List.of(
                            "db/backups/.DS_Store",
                            "db/backups/Thumbs.db",
                            "db/backups/README",
                            "db/backups/",
                            "db/packs/notes.txt",
                            "db/checkpoints/x",
                            "db/lock.txt",
                            "photos/backups/2025.tar",
                            ".snapshot/db/backups/monday");
            strays.forEach(name ->
                    store.write(
                            name,
                            name.endsWith("README")
                                    ? "Do not touch\n".getBytes(StandardCharsets.UTF_8)
                                    : new byte[9]));
            store.write("db/packs/.unfinished-1", new byte[9]);
            model.create("tuesday");
            prune(model.backups(), "db", 1);
            assertEquals(
                    new Backups.Listing(List.of(model.find("tuesday")), List.of()),
                    model.backups().listing(Optional.empty()));
            assertTrue(store.names("").containsAll(strays));
            assertEquals(List.of(), store.names(".unfinished-"));
        }

        @Test
        void getsItsSpaceBackFromABackupThatFilledIt() {
            List<String> before = store.names("");
            model.volume.write(1, 0, 640);
            assertFails(
                    ErrorCode.NO_SPACE,
                    "fails",
                    () -> model.create(model.backups(failingAt(5, ErrorCode.NO_SPACE)), "tuesday"));
            assertEquals(before, store.names(""));
        }

        @Test
        void isEmptiedByDeletingEverything() {
            model.volume.write(1, 0, 640);
            assertThrows(
                    StorageException.class,
                    () ->
                            model.create(
                                    model.backups(failingAt(5, ErrorCode.UNAVAILABLE)), "tuesday"));
            model.backups().deleteUnfinished("db");
            model.assertRestores("monday");
            model.backups().delete("db", "monday");
            assertEquals(List.of("db/store.json"), store.names(""));
        }
    }

    @Test
    void theNewestReadableTableExportComesBack() {
        for (byte export = 1; export <= 11; export++) {
            model.backups().saveTables(ModelVolume.CLUSTER, new byte[] {export});
        }
        assertEquals(5, store.names("_tables/").size());
        assertArrayEquals(new byte[] {11}, model.backups().tables(Optional.empty()));
        store.flip(
                store.names("_tables/").stream()
                        .filter(name -> name.endsWith("-11"))
                        .findFirst()
                        .orElseThrow(),
                -1);
        assertArrayEquals(new byte[] {10}, model.backups().tables(Optional.empty()));
        model.backups().saveTables(new ClusterId(new UUID(2, 2)), new byte[1]);
        assertFails(
                ErrorCode.WRONG_CLUSTER,
                "--cluster",
                () -> model.backups().tables(Optional.empty()));
    }
}
