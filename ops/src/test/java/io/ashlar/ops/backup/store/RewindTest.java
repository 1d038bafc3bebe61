package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.Protection;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Recovering a store from a view of its earlier versions. */
class RewindTest {
    private final ModelBackups model = new ModelBackups();
    private final MemoryStore store = model.store;
    private MemoryStore earlier = store;

    @BeforeEach
    void twoBackupsBeforeTheTimeAndOneAfter() {
        model.volume.write(0, 0, 200);
        model.create("monday");
        model.volume.write(0, 70, 1);
        model.create("tuesday");
        store.write("db/hold-monday@1", new byte[0]);
        earlier = store.copy();
        store.delete("db/hold-monday@1");
        model.volume.write(0, 0, 200);
        model.create("wednesday");
    }

    private static Optional<byte[]> content(ObjectStore in, String name) {
        return VolumeStore.unlessDamaged(() -> in.read(name));
    }

    private static OptionalLong size(ObjectStore in, String name) {
        return content(in, name).stream().mapToLong(bytes -> bytes.length).findAny();
    }

    private void undo(String name) {
        content(earlier, name)
                .ifPresentOrElse(bytes -> store.write(name, bytes), () -> store.delete(name));
    }

    private Rewind rewind(Consumer<String> undo) {
        return new Rewind(
                new ForwardingStore(earlier) {
                    @Override
                    public List<Change> laterChanges() {
                        return Stream.concat(earlier.names("").stream(), store.names("").stream())
                                .distinct()
                                .filter(name ->
                                        !Arrays.equals(
                                                content(earlier, name).orElse(null),
                                                content(store, name).orElse(null)))
                                .map(name ->
                                        new Change(
                                                name,
                                                size(earlier, name),
                                                size(store, name),
                                                () -> undo.accept(name)))
                                .toList();
                    }
                });
    }

    @Test
    void bringsBackTheBackupsButNoLockOrHoldAndLeavesLaterHoldsAndForeignObjects() {
        earlier.names("").forEach(name -> store.write(name, new byte[7]));
        store.delete("db/hold-monday@1");
        List.of(
                        "db/lock",
                        "db/hold-tuesday@2",
                        "db/damaged/pack",
                        "_store-other",
                        "db/notes",
                        "other/db/packs/1")
                .forEach(name -> store.write(name, new byte[1]));

        Rewind rewind = rewind(this::undo);
        assertEquals(List.of("db@wednesday"), rewind.laterBackups());
        rewind.run();

        assertEquals(
                Stream.concat(
                                earlier.names("").stream(),
                                Stream.of("db/hold-tuesday@2", "db/notes", "other/db/packs/1"))
                        .filter(name -> !name.equals("db/hold-monday@1"))
                        .sorted()
                        .toList(),
                store.names(""));
        model.create("thursday");
        ModelBackups.prune(model.backups(), ModelVolume.NAME, 2);
        model.assertRestores("tuesday", "thursday");
    }

    @Test
    void atNoStepIsABackupListedWithoutItsPacks() {
        ModelBackups.prune(model.backups(), ModelVolume.NAME, 1);
        rewind(
                        name -> {
                            synchronized (model) {
                                undo(name);
                                model.assertRestores(model.names().toArray(String[]::new));
                            }
                        })
                .run();
        assertEquals(List.of("monday", "tuesday"), model.names());
    }

    @Test
    void failsIfTheStoreHasNotChanged() {
        assertFails(ErrorCode.CONFLICT, "is still not as it was", rewind(_ -> {})::run);
    }

    private void assertSuggestedAfter(Consumer<ModelBackups> loss) {
        for (Protection.Kind kind : List.of(Protection.Kind.VERSIONS, Protection.Kind.NONE)) {
            ModelBackups copy = model.copy();
            loss.accept(copy);
            Backups backups =
                    copy.backups(
                            new ForwardingStore(copy.store) {
                                @Override
                                public Protection protection() {
                                    return Protection.of(kind);
                                }
                            });
            assertThrows(
                    StorageException.class,
                    () ->
                            backups.restoreTo(
                                    backups.find("db", Optional.empty()),
                                    RestoreTarget.DISCARD,
                                    false,
                                    _ -> {}));
            assertTrue(
                    copy.warnings.toString().contains("store rewind")
                            == (kind != Protection.Kind.NONE),
                    kind + ": " + copy.warnings);
        }
    }

    @Test
    void aRestoreThatFindsNothingOrGarbageSuggestsItIfTheBucketHasVersions() {
        assertSuggestedAfter(copy -> copy.store.deleteAll(copy.store.names("")));
        for (String part : List.of("", "/backups/", "-data-", "-maps-")) {
            assertSuggestedAfter(copy ->
                    copy.store.names(part).forEach(name -> copy.store.write(name, new byte[99])));
        }
    }
}
