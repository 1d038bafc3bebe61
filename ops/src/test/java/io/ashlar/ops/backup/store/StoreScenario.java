package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/**
 * One run of the store's fault enumeration: one or two commands on a small store, each with at most
 * one fault, and then the check of the promises.
 */
final class StoreScenario {
    enum Operation {
        CREATE,
        PRUNE,
        REPAIR,
        /** Holds and reads the oldest backup, and stops without releasing it. */
        RESTORE
    }

    /** The store before the commands. */
    enum History {
        /** Pruning deletes a backup, and repacks. */
        HEALTHY,
        /** A pack of the two newest backups is damaged, and verification has found that. */
        DAMAGED,
        /** A pack of the two newest backups is missing. */
        INCOMPLETE,
        /** The last backup was interrupted after a checkpoint. */
        INTERRUPTED
    }

    /**
     * A command and what happens to it.
     *
     * @param pausesAt the request before which it waits for the other command; it may never come
     */
    record Step(Operation operation, FaultyStore.Fault fault, int pausesAt) {
        Step(Operation operation) {
            this(operation, FaultyStore.Fault.NONE, NEVER);
        }

        Step with(FaultyStore.Fault other) {
            return new Step(operation, other, pausesAt);
        }

        Step pausedAt(int request) {
            return new Step(operation, fault, request);
        }
    }

    static final int NEVER = -1;

    private static final int KEEP = 2;
    private static final Duration BEYOND_LOCK_EXPIRY = Duration.ofMinutes(20);
    private static final String OLDEST = "b1";
    private static final BackupHold.Timing NO_WAIT =
            new BackupHold.Timing(Duration.ofHours(1), Duration.ofHours(1), Duration.ZERO);
    private static final Map<History, ModelBackups> HISTORIES = new EnumMap<>(History.class);

    private final ModelBackups model;
    private final UnaryOperator<ObjectStore> bug;
    private final Backup oldest;

    /** The backups that must be restorable unless a pruning had the right to delete them. */
    private final Set<String> promised = ConcurrentHashMap.newKeySet();

    private final Set<String> reportedDeleted = ConcurrentHashMap.newKeySet();
    private final List<StorageException> failures = new CopyOnWriteArrayList<>();
    private volatile boolean pruned;

    /** Whether a restore was told that it holds the oldest backup. */
    private volatile boolean held;

    /** {@code bug} wraps each command's view of the store. */
    StoreScenario(History history, UnaryOperator<ObjectStore> bug) {
        this.model = start(history).copy();
        this.bug = bug;
        this.oldest = model.find(OLDEST);
        promised.addAll(
                history == History.DAMAGED || history == History.INCOMPLETE
                        ? List.of("b1", "b2")
                        : List.of("b1", "b2", "b3", "b4"));
    }

    private static synchronized ModelBackups start(History history) {
        return HISTORIES.computeIfAbsent(history, StoreScenario::build);
    }

    private static ModelBackups build(History history) {
        ModelBackups model = new ModelBackups();
        model.volume.write(0, 0, 12).write(2, 89, 12);
        model.create("b1");
        model.volume.trim(0, 1, 10).trim(2, 90, 10);
        model.create("b2");
        model.volume.write(1, 5, 1);
        model.create("b3");
        model.create("b4");
        String pack = model.packOf("b3", 1, 5);
        switch (history) {
            case HEALTHY -> {}
            case DAMAGED -> {
                model.store.flip(pack, 100);
                assertEquals(List.of("b3", "b4"), model.verify());
            }
            case INCOMPLETE -> model.store.delete(pack);
            case INTERRUPTED -> interrupt(model);
        }
        return model;
    }

    private static void interrupt(ModelBackups model) {
        model.volume.write(0, 20, 1).write(2, 20, 1);
        ObjectStore failing =
                new ForwardingStore(model.store) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        if (!model.store.names("/checkpoints/").isEmpty()) {
                            throw new StorageException(ErrorCode.UNAVAILABLE, "the store is down");
                        }
                        super.write(name, bytes);
                    }
                };
        assertThrows(
                StorageException.class, () -> model.create(model.backups(failing), "interrupted"));
    }

    /** Runs one command, and returns the number of its requests. */
    int run(Step step) {
        return prepare(step, "first").run(() -> {});
    }

    /**
     * Runs the first command until it pauses, the second until it pauses, the first to its end, and
     * the second to its end. Returns the number of the second's requests.
     *
     * @param lockExpires whether the first's pause is long enough for that
     */
    int run(Step first, Step second, boolean lockExpires) {
        Command one = prepare(first, "first");
        Command two = prepare(second, "second");
        CompletableFuture<Boolean> twoStopped = new CompletableFuture<>();
        CompletableFuture<Boolean> oneEnded = new CompletableFuture<>();
        CompletableFuture<Integer> twoEnded = new CompletableFuture<>();
        Runnable startTwo =
                () -> {
                    model.store.advance(lockExpires ? BEYOND_LOCK_EXPIRY : Duration.ZERO);
                    Thread.startVirtualThread(() -> {
                        try {
                            twoEnded.complete(
                                    two.run(() -> {
                                        twoStopped.complete(true);
                                        oneEnded.join();
                                    }));
                        } catch (RuntimeException | AssertionError e) {
                            twoEnded.completeExceptionally(e);
                        }
                        twoStopped.complete(true);
                    });
                    twoStopped.join();
                };
        try {
            one.run(startTwo);
        } finally {
            oneEnded.complete(true);
        }
        if (!twoStopped.isDone()) {
            startTwo.run();
        }
        return twoEnded.join();
    }

    private interface Command {
        /** Returns the number of requests. */
        int run(Runnable pause);
    }

    private Command prepare(Step step, String name) {
        model.volume.write(0, 11, 2).write(2, 100, 1);
        ModelVolume.Snapshot source = model.snapshot(name);
        return pause -> {
            FaultyStore view =
                    new FaultyStore(
                            model.store,
                            step.fault,
                            request -> {
                                if (request == step.pausesAt) {
                                    pause.run();
                                }
                            });
            try {
                Runnable report =
                        execute(model.backups(bug.apply(view)), step.operation, source, name);
                if (!view.killed()) {
                    report.run();
                }
            } catch (StorageException e) {
                failures.add(e);
            }
            return view.requests();
        };
    }

    /** Returns what takes note of the command's report. */
    private Runnable execute(
            Backups backups, Operation operation, ModelVolume.Snapshot source, String name) {
        return switch (operation) {
            case CREATE -> {
                backups.create(source, name, false, _ -> {});
                yield () -> promised.add(name);
            }
            case PRUNE -> {
                pruned = true;
                List<String> deleted = prune(backups, ModelVolume.NAME, KEEP).deleted();
                yield () -> reportedDeleted.addAll(deleted);
            }
            case REPAIR -> {
                backups.repair(source, name, _ -> {});
                // The command reports as repaired what a second verification finds sound.
                List<String> sound =
                        backups.verify(backups.list(Optional.of(ModelVolume.NAME))).stream()
                                .filter(checked -> checked.damage().isEmpty())
                                .map(checked -> checked.backup().name())
                                .filter(other -> other.startsWith("b"))
                                .toList();
                yield () -> {
                    promised.add(name);
                    promised.addAll(sound);
                };
            }
            case RESTORE -> {
                restore(backups, name);
                yield () -> {};
            }
        };
    }

    private static UUID holdId(String command) {
        return UUID.nameUUIDFromBytes(command.getBytes(StandardCharsets.UTF_8));
    }

    private void restore(Backups backups, String command) {
        try (BackupHold hold = backups.hold(oldest, holdId(command), command, NO_WAIT)) {
            if (hold.warning().isPresent()) {
                return;
            }
            held = true;
            ModelVolume.Restored restored = new ModelVolume.Restored();
            assertEquals(
                    List.of(),
                    backups.restoreTo(oldest, restored, true, _ -> {}),
                    OLDEST + " cannot be restored");
            assertEquals(model.content(OLDEST), restored.content());
        }
    }

    List<StorageException> failures() {
        return failures;
    }

    /** Checks the promises, and that the next night's commands work. */
    void check() {
        checkBackups();
        model.store.advance(BEYOND_LOCK_EXPIRY);
        Backups backups = model.backups(bug.apply(model.store));
        model.volume.write(1, 7, 1);
        model.create(backups, "next");
        promised.add("next");
        pruned = true;
        prune(backups, ModelVolume.NAME, KEEP);
        checkBackups();
        assertEquals(List.of(), model.store.names("/lock"));
        assertEquals(List.of(), model.store.names("/checkpoints/"));
        List<Hold> holds = backups.holds(Optional.empty());
        if (!holds.isEmpty()) {
            holds.forEach(hold -> backups.release(hold.id()));
            prune(backups, ModelVolume.NAME, KEEP);
        }
        assertEquals(List.of(), model.store.names("/hold-"));
        assertEquals(List.of(), model.store.names("/deleting-"));
    }

    private void checkBackups() {
        List<Backup> listed = model.list();
        List<String> restorable =
                listed.stream().filter(model::restores).map(Backup::name).toList();
        assertTrue(!held || restorable.contains(OLDEST), OLDEST + " was deleted, but is held");
        for (String name : promised) {
            if (listed.stream().anyMatch(backup -> backup.name().equals(name))) {
                assertTrue(restorable.contains(name), name + " cannot be restored");
                assertFalse(reportedDeleted.contains(name), name + " was reported as deleted");
            } else {
                assertTrue(
                        pruned && newer(restorable, name) >= KEEP,
                        name + " was deleted; restorable are " + restorable);
            }
        }
    }

    private long newer(List<String> names, String than) {
        return names.stream()
                .filter(name -> model.snapshotId(name) > model.snapshotId(than))
                .count();
    }
}
