package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.VerificationRow.Damage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The verification of one volume in steps. */
class VolumeScanTest {
    private final ModelBackups model = new ModelBackups();

    VolumeScanTest() {
        model.volume.write(0, 0, 1).write(1, 0, 1).write(2, 0, 1);
        model.create("monday");
        model.volume.write(1, 0, 1);
        model.create("tuesday");
        model.volume.write(2, 5, 1);
        model.create("wednesday");
    }

    private VolumeScan scan(ObjectStore view) {
        return model.backups(view).scan(ModelVolume.NAME);
    }

    /** Reads each part with a new scan, as after a kill. */
    private Optional<Damage> pass(ObjectStore view) {
        for (OptionalInt next = OptionalInt.of(0); next.isPresent(); ) {
            next = scan(view).read(next.getAsInt(), () -> true);
        }
        return check(view, Optional.empty());
    }

    private Optional<Damage> check(ObjectStore view, Optional<Damage> earlier) {
        return scan(view).damage("", earlier, Map.of());
    }

    private static List<String> names(Optional<Damage> damage) {
        return damage.map(Damage::backups).orElse(List.of());
    }

    @Test
    void aPassThatIsResumedAfterEachPartReadsEachDataPackOnce() {
        List<String> read = new ArrayList<>();
        ObjectStore counting =
                new ForwardingStore(model.store) {
                    @Override
                    public byte[] read(String name, long offset, int length) {
                        read.add(name);
                        return super.read(name, offset, length);
                    }
                };
        assertEquals(OptionalInt.of(2), scan(model.store).read(1, () -> true));
        assertEquals(Optional.empty(), pass(counting));
        assertEquals(
                model.store.names("-data-"),
                read.stream().filter(name -> name.contains("-data-")).sorted().toList());
    }

    @Test
    void itNamesTheBackupsThatAFullVerificationNamesWhicheverObjectIsDamaged() {
        int damaged = 0;
        for (String object : model.store.names("")) {
            for (int offset : new int[] {0, 45, -1}) {
                ModelBackups copy = model.copy();
                if (object.contains("/packs/") && offset == 0) {
                    copy.store.delete(object);
                } else if (object.contains("/packs/")) {
                    copy.store.flip(object, offset);
                }
                List<String> expected = copy.copy().verify();
                assertEquals(expected, names(pass(copy.store)), object + " at " + offset);
                damaged += expected.size();
            }
        }
        assertTrue(damaged > 0);
    }

    @Test
    void theNextBackupDoesNotBuildOnTheDamageAndARepairEndsIt() {
        model.store.flip(model.packOf("monday", 0, 0), -1);
        Optional<Damage> found = pass(model.store);
        assertEquals(List.of("monday", "tuesday", "wednesday"), names(found));
        assertEquals(found.orElseThrow().listing(), scan(model.store).listing());

        model.create("thursday");
        model.assertRestores("thursday");
        assertEquals(names(found), names(check(model.store, found)));
        model.backups().repair(model.snapshot("friday"), "friday", _ -> {});
        assertNotEquals(found.orElseThrow().listing(), scan(model.store).listing());
        assertEquals(Optional.empty(), check(model.store, found));
    }

    @Test
    void anArchivedPackIsDamageAndIsNotRead() {
        String pack = model.packOf("monday", 1, 0);
        ObjectStore archive =
                new ForwardingStore(model.store) {
                    @Override
                    public List<Entry> list(String prefix) {
                        return super.list(prefix).stream()
                                .map(e ->
                                        new Entry(
                                                e.name(),
                                                e.bytes(),
                                                e.modified(),
                                                e.name().equals(pack)))
                                .toList();
                    }

                    @Override
                    public byte[] read(String name, long offset, int length) {
                        assertNotEquals(pack, name);
                        return super.read(name, offset, length);
                    }
                };
        Optional<Damage> found = pass(archive);
        assertEquals(List.of("monday"), names(found));
        assertTrue(found.orElseThrow().cause().contains("are archived"));
        assertEquals(Optional.empty(), check(model.store, found));
    }

    @Test
    void damageIsRememberedIfTheStoreRefusesItsMarker() {
        model.store.flip(model.packOf("monday", 1, 0), -1);
        VolumeScan scan = scan(model.readOnly());
        assertEquals(OptionalInt.empty(), scan.read(0, () -> false));
        Optional<Damage> found = scan.damage("", Optional.empty(), Map.of());
        assertEquals(List.of("monday"), names(check(model.readOnly(), found)));
    }

    @Test
    void damagedRootsAreNamedEvenWithoutTheLabel() {
        model.store.flip("db/backups/monday", -1);
        assertEquals(List.of("monday"), names(pass(model.store)));
        model.store.flip("db/backups/tuesday", -1);
        model.store.flip("db/backups/wednesday", -1);
        model.store.delete("db/store.json");
        assertEquals(3, check(model.store, Optional.empty()).orElseThrow().count());
    }

    @Test
    void aPruningBeforeAnyRequestCausesNoDamage() {
        FaultyStore counting = new FaultyStore(model.copy().store, FaultyStore.Fault.NONE, _ -> {});
        assertEquals(Optional.empty(), pass(counting));
        for (int request = 0; request < counting.requests(); request++) {
            ModelBackups copy = model.copy();
            int when = request;
            ObjectStore pruned =
                    new FaultyStore(
                            copy.store,
                            FaultyStore.Fault.NONE,
                            number -> {
                                if (number == when) {
                                    ModelBackups.prune(copy.backups(), ModelVolume.NAME, 1);
                                }
                            });
            assertEquals(Optional.empty(), pass(pruned), "request " + request);
            assertEquals(List.of("wednesday"), copy.names());
            assertEquals(List.of(), copy.store.names("/damaged/"));
        }
    }
}
