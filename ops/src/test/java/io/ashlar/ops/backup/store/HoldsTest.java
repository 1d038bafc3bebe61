package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.BackupTask;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Holds on backups. {@link StoreFaultPairsTest} runs them against every other command. */
class HoldsTest {
    private static final UUID ID = new UUID(7, 7);
    private static final String OWNER = "restore to volume 'copy'";
    private static final String OBJECT = "db/hold-monday@" + ID;
    private static final BackupTask.Keep ONE = BackupTask.Keep.newest(1);
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(5);

    private final ModelBackups model = new ModelBackups(Optional.of(new BackupKey(new byte[32])));
    private final MemoryStore store = model.store;
    private final Backups backups = model.backups();

    /** Pruning all but the newest backup repacks it. */
    @BeforeEach
    void threeBackups() {
        model.volume.write(0, 0, 20).write(2, 90, 11);
        model.create("monday");
        model.volume.trim(0, 1, 18).trim(2, 91, 9);
        model.create("tuesday");
        model.volume.write(1, 0, 1);
        model.create("wednesday");
    }

    private BackupHold hold(String name) {
        return backups.hold(model.find(name), ID, OWNER);
    }

    private BackupHold holdThrough(ObjectStore view) {
        return model.backups(view).hold(model.find("monday"), ID, OWNER);
    }

    private List<Hold> holds() {
        return backups.holds(Optional.empty());
    }

    private ObjectStore beforeWrite(BiConsumer<String, byte[]> action) {
        return new ForwardingStore(store) {
            @Override
            public void write(String name, byte[] bytes) {
                action.accept(name, bytes);
                super.write(name, bytes);
            }
        };
    }

    private Backups withThreads(ObjectStore view, Consumer<String> warnings) {
        return model.backups(
                view,
                new Environment(
                        ModelBackups.PACK_BYTES,
                        Executors::newVirtualThreadPerTaskExecutor,
                        store,
                        ModelBackups.ANONYMOUS,
                        warnings,
                        "",
                        Optional.empty()));
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void aHeldBackupOutlivesItsRetentionUntilItIsReleased() {
        hold("monday").close();
        store.advance(Duration.ofDays(30));

        Backups.Pruned planned = backups.prune("db", ONE, Optional.empty(), true, () -> {});
        assertEquals(planned, backups.prune("db", ONE, Optional.empty(), false, () -> {}));
        assertEquals(List.of("tuesday"), planned.deleted());
        assertEquals(holds(), planned.held());
        backups.pruneAfter(model.find("wednesday"), ONE, Set.of(9L));
        assertContains("'db@monday' is held by " + OWNER, model.warnings.getLast());
        model.assertRestores("monday", "wednesday");

        assertEquals(planned.held(), backups.release(ID));
        assertEquals(List.of(), backups.release(ID));
        assertEquals(List.of("monday"), prune(backups, "db", 1).deleted());
    }

    @Test
    void aHeldBackupCountsForRetentionLikeAnyOther() {
        hold("wednesday").close();
        Backups.Pruned result =
                backups.prune("db", BackupTask.Keep.newest(2), Optional.empty(), false, () -> {});
        assertEquals(List.of("monday"), result.deleted());
        assertEquals(List.of(), result.held());
    }

    @Test
    void deletingAHeldBackupIsRefusedUntilItsLastHoldIsReleased() {
        UUID other = new UUID(8, 8);
        backups.hold(model.find("monday"), other, "another restore").close();
        try (BackupHold hold = hold("monday")) {
            assertFails(
                    ErrorCode.IN_USE,
                    OWNER + ", which still sends heartbeats",
                    () -> backups.delete("db", "monday"));
            hold.release();
        }
        assertFails(
                ErrorCode.IN_USE,
                "ashlar backup release " + other,
                () -> backups.delete("db", "monday"));
        backups.release("db", other);
        backups.delete("db", "monday");
        assertEquals(List.of(), store.names("@"));
    }

    @Test
    void aDamagedHoldStillProtectsItsBackup() {
        hold("monday").close();
        store.flip(OBJECT, -1);
        assertFails(ErrorCode.IN_USE, "an unknown owner", () -> backups.delete("db", "monday"));
    }

    @Test
    void aHoldIsResumedWithItsIdEvenOnAReadOnlyStore() {
        hold("monday").close();
        List<Hold> stored = holds();
        hold("monday").close();
        try (BackupHold resumed = holdThrough(model.readOnly())) {
            assertEquals(Optional.empty(), resumed.warning());
        }
        assertEquals(stored, holds());
    }

    @Test
    void aDeletedBackupCannotBeHeldEvenIfItsNameIsUsedAgain() {
        Backup monday = model.find("monday");
        backups.delete("db", "monday");
        assertFails(ErrorCode.NOT_FOUND, "was deleted", () -> backups.hold(monday, ID, OWNER));
        model.create("monday");
        assertFails(ErrorCode.NOT_FOUND, "was deleted", () -> backups.hold(monday, ID, OWNER));
        assertEquals(List.of(), store.names("/hold-"));
    }

    @Test
    void aBackupIsHeldWhileAnotherCommandHasTheLock() {
        try (VolumeLock _ = VolumeLock.take(model.volumeStore());
                BackupHold hold = hold("monday")) {
            assertEquals(Optional.empty(), hold.warning());
        }
    }

    @Test
    void aHoldWaitsForADeletionThatHasNotSeenIt() {
        String marker = "db/deleting-monday@" + new UUID(9, 9);
        ObjectStore deleting =
                new ForwardingStore(store) {
                    @Override
                    public List<Entry> list(String prefix) {
                        if (!prefix.endsWith("/deleting-")
                                || store.names("/backups/monday").isEmpty()) {
                            return super.list(prefix);
                        }
                        if (store.names(marker).isEmpty()) {
                            store.write(marker, new byte[0]);
                        } else {
                            store.deleteAll(List.of("db/backups/monday", marker));
                        }
                        return super.list(prefix);
                    }
                };
        assertFails(ErrorCode.NOT_FOUND, "was deleted", () -> holdThrough(deleting));
    }

    @Test
    void anInterruptedDeletionDoesNotPreventARestore() {
        ObjectStore failing =
                new ForwardingStore(store) {
                    @Override
                    public void delete(String name) {
                        if (name.contains("/backups/")) {
                            throw new StorageException(ErrorCode.UNAVAILABLE, "no reply");
                        }
                        super.delete(name);
                    }
                };
        assertFails(
                ErrorCode.UNAVAILABLE,
                "no reply",
                () -> model.backups(failing).delete("db", "monday"));
        prune(backups, "db", 3);
        try (BackupHold hold = hold("monday")) {
            assertContains("has begun to delete it", hold.warning().orElseThrow());
            prune(backups, "db", 1);
            model.assertRestores("monday");
            hold.release();
        }
        prune(backups, "db", 1);
        assertEquals(List.of(), store.names("@"));
    }

    @Test
    void aReadOnlyStoreSaysWhyTheBackupIsNotHeld() {
        try (BackupHold hold = holdThrough(model.readOnly())) {
            assertContains(
                    "'db@monday' is not held (the store is read-only)",
                    hold.warning().orElseThrow());
            hold.release();
        }
        assertEquals(List.of(), model.warnings);
    }

    @Test
    void aStoreWhoseWritesHangDoesNotDelayTheRestore() {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Backups hanging = withThreads(beforeWrite((_, _) -> ended.join()), _ -> {});
        try (BackupHold hold =
                hanging.hold(
                        model.find("monday"),
                        ID,
                        OWNER,
                        new BackupHold.Timing(LONG, SHORT, LONG))) {
            assertContains("has not accepted a write", hold.warning().orElseThrow());
        } finally {
            ended.complete(true);
        }
    }

    @Test
    void aFullStoreGetsAHoldWithoutItsOwner() {
        ObjectStore full =
                beforeWrite((_, bytes) -> {
                    if (bytes.length > 0) {
                        throw new StorageException(ErrorCode.NO_SPACE, "the store is full");
                    }
                });
        try (BackupHold hold = holdThrough(full)) {
            assertEquals(Optional.empty(), hold.warning());
        }
        assertEquals(List.of("tuesday"), prune(model.backups(full), "db", 1).deleted());
    }

    @Test
    void aHoldIsActiveOnlyWhileHeartbeatsArrive() {
        try (BackupHold _ = hold("monday")) {
            assertTrue(holds().getFirst().active());
            store.advance(Holds.HEARTBEAT_TIMEOUT);
            assertFalse(holds().getFirst().active());
        }
        hold("monday").close();
        assertFalse(holds().getFirst().active());
    }

    @Test
    void heartbeatsRepeatAndDoNotBringBackAReleasedHold() throws InterruptedException {
        Semaphore heartbeats = new Semaphore(0);
        BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
        ObjectStore view =
                beforeWrite((name, _) -> {
                    if (name.endsWith(".heartbeat")) {
                        heartbeats.release();
                    }
                });
        try (BackupHold hold =
                withThreads(view, warnings::add)
                        .hold(
                                model.find("monday"),
                                ID,
                                OWNER,
                                new BackupHold.Timing(SHORT, LONG, LONG))) {
            assertTrue(heartbeats.tryAcquire(3, 1, TimeUnit.MINUTES));
            backups.release(ID);
            assertContains(
                    "has released the hold", String.valueOf(warnings.poll(1, TimeUnit.MINUTES)));
            assertTrue(hold.warning().isPresent());
        }
        assertEquals(List.of(), store.names("/hold-"));
    }

    @Test
    void aCancelledRestoreReleasesItsHold() {
        BackupHold hold = withThreads(store, _ -> {}).hold(model.find("monday"), ID, OWNER);
        Thread.currentThread().interrupt();
        hold.release();
        assertTrue(Thread.interrupted());
        assertEquals(List.of(), store.names("/hold-"));
    }

    @Test
    void aHeldBackupIsNotRepacked() {
        Backup before = model.find("wednesday");
        hold("wednesday").close();
        prune(backups, "db", 1);
        assertEquals(before, model.find("wednesday"));
        backups.release(ID);
        prune(backups, "db", 1);
        assertNotEquals(before, model.find("wednesday"));
    }

    @Test
    void aRestoreSurvivesARepackThatBeganBeforeItsHold() {
        Backup before = model.find("wednesday");
        FaultyStore counting = new FaultyStore(store, FaultyStore.Fault.NONE, _ -> {});
        model.backups(counting).restoreTo(before, RestoreTarget.DISCARD, false, _ -> {});
        for (int request = 0; request < counting.requests(); request++) {
            ModelBackups copy = model.copy();
            int repackAt = request;
            ObjectStore view =
                    new FaultyStore(
                            copy.store,
                            FaultyStore.Fault.NONE,
                            number -> {
                                if (number == repackAt) {
                                    prune(copy.backups(), "db", 1);
                                }
                            });
            ModelVolume.Restored restored = new ModelVolume.Restored();
            assertEquals(List.of(), copy.backups(view).restoreTo(before, restored, true, _ -> {}));
            assertEquals(model.content("wednesday"), restored.content());
        }
    }

    @Test
    void aHeldBackupIsRepairedAndItsRestoreResumed() {
        Backup before = model.find("wednesday");
        hold("wednesday").close();
        store.delete(model.packOf("wednesday", 1, 0));
        backups.repair(model.snapshot("repair"), "repair", _ -> {});
        prune(backups, "db", 1);
        try (BackupHold resumed = backups.hold(before, ID, OWNER)) {
            assertEquals(Optional.empty(), resumed.warning());
            assertTrue(model.restores(before));
        }
    }

    @Test
    void pruningRemovesOnlyHeartbeatsThatHaveNoHold() {
        store.write("db/hold-tuesday@" + ID + ".heartbeat", new byte[0]);
        store.write("db/hold-notes.heartbeat", new byte[0]);
        try (BackupHold _ = hold("monday")) {
            prune(backups, "db", 1);
            assertEquals(
                    List.of(OBJECT, OBJECT + ".heartbeat", "db/hold-notes.heartbeat"),
                    store.names("/hold-"));
        }
    }

    @Test
    void anEncryptedStoreDoesNotRevealTheOwner() {
        hold("monday").close();
        assertEquals(OWNER, holds().getFirst().owner());
        assertFalse(
                new String(store.read(OBJECT), StandardCharsets.ISO_8859_1).contains("restore"));
    }

    @Test
    void theStoredFormIsStable() {
        byte[] frame = HexFormat.of().parseHex("0000000d7b226f776e6572223a2278227d8b8023f3");
        ModelBackups plain = new ModelBackups();
        plain.create("monday");
        plain.backups().hold(plain.find("monday"), ID, "x").close();
        String object = "db/hold-monday@00000000-0000-0007-0000-000000000007";
        assertEquals(PackForm.HEADER_BYTES + frame.length, plain.store.read(object).length);
        assertArrayEquals(frame, plain.store.read(object, PackForm.HEADER_BYTES, frame.length));
    }
}
