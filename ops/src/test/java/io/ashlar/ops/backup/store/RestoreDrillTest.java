package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static io.ashlar.ops.testing.Failures.assertFails;
import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.objects.ObjectStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Drills against a store in memory, with faults in the store and in the temporary volume. */
class RestoreDrillTest {
    private static final UUID HOLD = new UUID(5, 5);

    private ModelBackups model = new ModelBackups();
    private long savedMillis;

    /** What happens to the temporary volume between the restore and the reading. */
    private Consumer<Map<Long, byte[]>> fault = _ -> {};

    private Runnable atFirstWrite = () -> {};

    private final class MemoryTarget implements DrillTarget {
        private final Map<Long, byte[]> blocks = new ConcurrentHashMap<>();

        @Override
        public void write(long offset, byte[] data, int from, int count) {
            Runnable once = atFirstWrite;
            atFirstWrite = () -> {};
            once.run();
            for (int done = 0; done < count; done += Blocks.SIZE) {
                blocks.put(
                        offset + done,
                        Arrays.copyOfRange(
                                data, from + done, from + Math.min(count, done + Blocks.SIZE)));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void readAll(Visitor visitor) {
            fault.accept(blocks);
            blocks.forEach(visitor::read);
        }

        @Override
        public void close() {}
    }

    private static Optional<BackupKey> key(String secret) {
        return Optional.of(secret)
                .filter(text -> !text.isEmpty())
                .map(text -> new BackupKey(text.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Stores a full and an incremental backup. The volume's last block is incomplete. */
    private void backUpTwice(String secret) {
        model = new ModelBackups(key(secret));
        model.volume.write(0, 0, 192).write(2, 100, 1);
        backUp();
        model.volume.write(0, 3, 1).write(1, 0, 64);
        backUp();
    }

    private String backUp() {
        model.store.advance(Duration.ofHours(1));
        Backup made = model.create(Backups.nameAt(model.store.instant()));
        savedMillis = made.atMillis();
        return made.name();
    }

    private String drill(Backups backups) throws RestoreDrill.Damaged {
        try {
            return new RestoreDrill(backups, HOLD, "a drill", _ -> new MemoryTarget())
                    .run(
                            new RestoreDrill.Subject(
                                    ModelVolume.CLUSTER,
                                    new VolumeId(1),
                                    List.of("renamed", ModelVolume.NAME),
                                    savedMillis))
                    .name();
        } finally {
            assertEquals(List.of(), model.store.names("hold-"));
        }
    }

    private String drill() throws RestoreDrill.Damaged {
        return drill(model.backups());
    }

    private void swap(String one, String other) {
        byte[] first = model.store.read(one);
        model.store.write(one, model.store.read(other));
        model.store.write(other, first);
    }

    enum Damage {
        FLIPPED_DATA,
        MISSING_DATA,
        TRUNCATED_DATA,
        SWAPPED_DATA,
        FLIPPED_MAP,
        SWAPPED_MAPS,
        FLIPPED_ROOT,
        MISSING_ROOT,
        SWAPPED_ROOTS,
        EMPTY_STORE
    }

    private void inflict(Damage damage) {
        Backup older = model.list().getFirst();
        Backup newest = model.list().getLast();
        String first = model.packOf(newest.name(), 0, 64);
        String second = model.packOf(newest.name(), 0, 128);
        String root = model.volumeStore().root(newest.name());
        switch (damage) {
            case FLIPPED_DATA ->
                    List.of(first, second, model.packOf(newest.name(), 1, 0))
                            .forEach(pack -> model.store.flip(pack, -10));
            case MISSING_DATA -> model.store.delete(first);
            case TRUNCATED_DATA -> model.store.write(first, model.store.read(first, 0, 100));
            case SWAPPED_DATA -> swap(first, second);
            case FLIPPED_MAP -> model.store.flip(newest.map().pack(), newest.map().offset() + 8);
            case SWAPPED_MAPS -> swap(older.map().pack(), newest.map().pack());
            case FLIPPED_ROOT -> model.store.flip(root, -10);
            case MISSING_ROOT -> model.store.delete(root);
            case SWAPPED_ROOTS -> swap(model.volumeStore().root(older.name()), root);
            case EMPTY_STORE -> model.store.deleteAll(model.store.names(""));
        }
    }

    @ParameterizedTest
    @EnumSource
    void findsDamageAndTheNextBackupPasses(Damage damage) throws Exception {
        for (String secret : List.of("", "a secret that is long enough for a store")) {
            backUpTwice(secret);
            assertEquals(model.names().getLast(), drill());
            inflict(damage);
            assertThrows(RestoreDrill.Damaged.class, this::drill);

            String next = backUp();
            assertEquals(next, drill());
            model.assertRestores(next);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "another secret that is long enough, too"})
    void aWrongKeyFailsAndIsNotDamage(String secret) {
        backUpTwice("a secret that is long enough for a store");
        assertFails(
                "key",
                () ->
                        drill(
                                new Backups(
                                        model.store,
                                        key(secret),
                                        new PlainCompression(),
                                        Environment.system())));
        assertEquals(List.of(), model.store.names("damaged/"));
    }

    enum PlantedBug {
        FLIPPED_BIT,
        LOST_WRITE,
        SWAPPED_BLOCKS,
        STRAY_WRITE,
        FLIPPED_LAST_BLOCK
    }

    @ParameterizedTest
    @EnumSource
    void theComparisonFindsAVolumeThatDiffers(PlantedBug bug) {
        backUpTwice("");
        fault =
                blocks -> {
                    byte[] first = Objects.requireNonNull(blocks.get(0L));
                    switch (bug) {
                        case FLIPPED_BIT -> first[77] ^= 1;
                        case LOST_WRITE -> blocks.remove(Leaf.BYTES);
                        case SWAPPED_BLOCKS ->
                                blocks.put(0L, Objects.requireNonNull(blocks.put(4096L, first)));
                        case STRAY_WRITE -> blocks.put(Leaf.BYTES - Blocks.SIZE, first);
                        case FLIPPED_LAST_BLOCK ->
                                Objects.requireNonNull(blocks.get(ModelVolume.SIZE - 512))[100] ^=
                                        1;
                    }
                };
        assertFails("differs from it between the offsets", this::drill);
    }

    @Test
    void aRestoreThatOmitsBlocksFails() {
        backUpTwice("");
        VolumeStore store = model.volumeStore();
        Root newest = Roots.read(store).readable().getLast();
        newest.at(model.list().getFirst().map()).write(store, store.root(newest.name()));
        assertFails("but its restore wrote", this::drill);
    }

    @Test
    void anErrorOfTheVolumeIsNotDamage() {
        backUpTwice("");
        atFirstWrite =
                () -> {
                    throw new StorageException(ErrorCode.IO, "its device has failed");
                };
        assertEquals(
                "the temporary volume failed: its device has failed", failureMessage(this::drill));
    }

    @Test
    void aPruningKeepsTheBackupUntilTheDrillHasEnded() throws Exception {
        backUpTwice("");
        String drilled = model.names().getLast();
        atFirstWrite =
                () -> {
                    model.volume.write(0, 0, 192).write(1, 0, 64);
                    backUp();
                    prune(model.backups(), ModelVolume.NAME, 1);
                };
        assertEquals(drilled, drill());
        assertEquals(List.of(drilled), prune(model.backups(), ModelVolume.NAME, 1).deleted());
    }

    @Test
    void aBackupThatIsPrunedBeforeItIsHeldGivesWayToItsSuccessor() throws Exception {
        backUpTwice("");
        AtomicBoolean pruned = new AtomicBoolean();
        ObjectStore racing =
                new ForwardingStore(model.store) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        if (!pruned.getAndSet(true)) {
                            backUp();
                            prune(model.backups(), ModelVolume.NAME, 1);
                        }
                        super.write(name, bytes);
                    }
                };
        String drilled = drill(model.backups(racing));
        assertEquals(List.of(drilled), model.names());
    }

    @Test
    void aRepairThatMovesTheDataMakesTheRestoreBeginAgain() throws Exception {
        backUpTwice("");
        String drilled = model.names().getLast();
        String pack = model.packOf(drilled, 2, 100);
        AtomicBoolean repaired = new AtomicBoolean();
        ObjectStore racing =
                new ForwardingStore(model.store) {
                    @Override
                    public byte[] read(String name, long offset, int length) {
                        if (name.equals(pack) && !repaired.getAndSet(true)) {
                            model.store.delete(pack);
                            model.backups().repair(model.snapshot("repair"), "repair", _ -> {});
                        }
                        return super.read(name, offset, length);
                    }
                };
        assertEquals(drilled, drill(model.backups(racing)));
        assertTrue(repaired.get());
    }

    @Test
    void theBackupOfAnotherVolumeWithTheNameIsNoSubstitute() {
        ModelVolume other = new ModelVolume(ModelVolume.CLUSTER, 2).write(0, 0, 1);
        model.backups()
                .create(
                        model.snapshot("other", other, model.store.instant()),
                        "other",
                        false,
                        _ -> {});
        assertThrows(RestoreDrill.Damaged.class, this::drill);
    }

    @Test
    void aReadOnlyStoreCanBeDrilled() throws Exception {
        backUpTwice("");
        assertEquals(model.names().getLast(), drill(model.backups(model.readOnly())));
    }
}
