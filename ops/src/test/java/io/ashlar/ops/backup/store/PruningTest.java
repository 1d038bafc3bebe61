package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prunes backups of a small volume that changes, and reads what is left. */
class PruningTest {

    /** In two parts of the map. */
    private static final int BLOCKS = 150;

    private static final int FIRST = Leaf.BLOCKS - BLOCKS / 2;

    private static final Optional<BackupKey> KEY =
            Optional.of(
                    new BackupKey(
                            "0123456789abcdef0123456789abcdef"
                                    .getBytes(StandardCharsets.US_ASCII)));

    private final Random random = new Random(11);
    private final byte[] volume = new byte[BLOCKS * Blocks.SIZE];
    private final Map<String, byte[]> saved = new HashMap<>();
    private final List<Backup> made = new ArrayList<>();

    @TempDir Path directory;
    private DirectoryStore objects = new DirectoryStore(Path.of("."));
    private VolumeStore store =
            new VolumeStore(objects, "db", KEY, new PlainCompression(), Environment.system());
    private Backups backups =
            new Backups(objects, KEY, new PlainCompression(), Environment.system());

    @BeforeEach
    void open() {
        objects = new DirectoryStore(directory);
        store = new VolumeStore(objects, "db", KEY, new PlainCompression(), Environment.system());
        backups = new Backups(objects, KEY, new PlainCompression(), Environment.system());
        StoreLabel.expected(store).write(store);
    }

    /** Writes some runs of blocks, as a client would, and saves what changed. */
    private void backUp(int changes) {
        BackupMap map =
                made.isEmpty() ? new BackupMap() : store.map(backups.find("db", Optional.empty()));
        try (NewPacks packs = new NewPacks(store)) {
            Map<Integer, Leaf> leaves = new HashMap<>();
            map.parts().forEach((part, at) -> leaves.put(part, store.leaf(at.place())));
            for (int i = 0; i < changes; i++) {
                int first = random.nextInt(BLOCKS);
                int count = 1 + random.nextInt(Math.min(16, BLOCKS - first));
                write(leaves, packs, first, count);
            }
            if (changes > 0) {
                leaves.forEach((part, leaf) -> map.parts().put(part, packs.leaf(leaf)));
            }
            Place root = packs.map(map);
            packs.finish();
            int number = made.size();
            Backup backup =
                    new Backup(
                            Backup.FORMAT,
                            "",
                            "db",
                            7,
                            "b" + number,
                            number,
                            number,
                            volume.length,
                            map.blocks() * Blocks.SIZE,
                            packs.bytes(),
                            "",
                            false,
                            root,
                            "crash");
            new Root(backup, Root.Extension.NONE).write(store, store.root(backup.name()));
            made.add(backup);
            saved.put(backup.name(), volume.clone());
        }
    }

    /** Some blocks, which may lie in both parts. */
    private void write(Map<Integer, Leaf> leaves, NewPacks packs, int first, int count) {
        int part = (FIRST + first) / Leaf.BLOCKS;
        int here = Math.min(count, (part + 1) * Leaf.BLOCKS - FIRST - first);
        byte[] data = new byte[here * Blocks.SIZE];
        random.nextBytes(data);
        System.arraycopy(data, 0, volume, first * Blocks.SIZE, data.length);
        Place chunk = packs.data(store.form().compress(data));
        leaves.computeIfAbsent(part, _ -> new Leaf())
                .put((FIRST + first) % Leaf.BLOCKS, new Leaf.Piece(here, chunk, 0));
        if (here < count) {
            write(leaves, packs, first + here, count - here);
        }
    }

    /** Many pieces lie in one chunk, which is decrypted once for all of {@code chunks}. */
    private byte[] read(Backup backup, Map<Place, byte[]> chunks) {
        byte[] all = new byte[volume.length];
        store.map(backup)
                .parts()
                .forEach((number, part) ->
                        store.leaf(part.place())
                                .pieces()
                                .forEach((first, piece) -> {
                                    int at = number * Leaf.BLOCKS + first - FIRST;
                                    System.arraycopy(
                                            chunks.computeIfAbsent(piece.chunk(), store::frame),
                                            piece.index() * Blocks.SIZE,
                                            all,
                                            at * Blocks.SIZE,
                                            piece.count() * Blocks.SIZE);
                                }));
        return all;
    }

    private long stored() {
        return objects.list(store.packs()).stream().mapToLong(ObjectStore.Entry::bytes).sum();
    }

    private void checkAll(int count) {
        List<Backup> left = backups.list(Optional.of("db"));
        assertEquals(count, left.size());
        Map<Place, byte[]> chunks = new HashMap<>();
        for (Backup backup : left) {
            assertArrayEquals(saved.get(backup.name()), read(backup, chunks), backup.name());
        }
    }

    @Test
    void theStoreDoesNotGrowWithWhatIsDead() {
        backUp(60);
        int moved = 0;
        for (int day = 1; day < 40; day++) {
            backUp(3);
            long before = stored();
            Backups.Pruned pruned = prune(backups, "db", 3);
            assertEquals(before - stored(), pruned.bytes());
            List<Backup> left = backups.list(Optional.of("db"));
            checkAll(Math.min(day + 1, 3));
            long later = left.stream().skip(1).mapToLong(Backup::sent).sum();
            long most = 2 * (left.getFirst().data() + later);
            assertTrue(stored() <= most, "day " + day + ": " + stored() + " of " + most);
            moved += left.getLast().equals(made.getLast()) ? 0 : 1;
        }
        assertTrue(moved > 0 && moved < 10, "moved on " + moved + " days");
    }

    /** What is dead goes though the store has no room to move what lives. */
    @Test
    void aFullStoreGetsRoom() {
        ObjectStore full =
                new ForwardingStore(objects) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        if (name.contains("/packs/")) {
                            throw new StorageException(ErrorCode.NO_SPACE, "the store is full");
                        }
                        super.write(name, bytes);
                    }
                };
        backups = new Backups(full, KEY, new PlainCompression(), Environment.system());
        backUp(60);
        int refused = 0;
        for (int day = 1; day < 20; day++) {
            backUp(3);
            try {
                prune(backups, "db", 3);
            } catch (StorageException e) {
                assertEquals(ErrorCode.NO_SPACE, e.code());
                refused++;
            }
            checkAll(Math.min(day + 1, 3));
        }
        assertTrue(refused > 0, "nothing had to be moved");
    }

    @Test
    void aBackupWithoutChangesOutlivesThoseBeforeIt() {
        backUp(20);
        backUp(0);
        prune(backups, "db", 1);
        checkAll(1);
        assertTrue(
                Arrays.equals(volume, read(backups.find("db", Optional.empty()), new HashMap<>())));
    }
}
