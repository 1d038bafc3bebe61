package io.ashlar.ops.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.ops.tables.Rebuild.Missing;
import io.ashlar.ops.tables.ServerWords.CutWords;
import io.ashlar.ops.tables.ServerWords.DeviceWords;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Compares tables with devices that are newer, lack data, or hold extra mirrors. */
class AgreementTest {

    private static final UUID CLUSTER = new UUID(1, 1);

    private static MirrorWords mirror(long id, long accepted, long stale) {
        return mirror(id, accepted, stale, new Position(3, 5), List.of());
    }

    private static MirrorWords mirror(
            long id, long accepted, long stale, Position last, List<CutWords> cuts) {
        return new MirrorWords(
                id,
                7,
                "db",
                1 << 20,
                9,
                0,
                1 << 20,
                last,
                accepted,
                false,
                stale,
                2,
                List.of(1L, 2L),
                List.of(new Position(3, 1)),
                cuts,
                "",
                List.of());
    }

    private static List<ServerWords> servers(UUID cluster, List<List<MirrorWords>> mirrors) {
        List<ServerWords> servers = new ArrayList<>();
        for (int n = 0; n < mirrors.size(); n++) {
            DeviceWords device =
                    new DeviceWords(new UUID(2, n), cluster, "/disk", 1L << 40, mirrors.get(n));
            servers.add(new ServerWords(1, 0, "s" + n, new UUID(3, n), cluster, List.of(device)));
        }
        return servers;
    }

    /** The tables rebuilt from two devices with one mirror each. */
    private static MemoryTables tables() {
        Rebuild.Answers answers =
                new Rebuild.Answers(Set.of(), false, Set.of(), Missing.NONE, false, "op", 5);
        MemoryTables tables = new MemoryTables();
        Rebuild.of(
                        servers(
                                CLUSTER,
                                List.of(List.of(mirror(1, 3, 0)), List.of(mirror(2, 3, 0)))),
                        answers)
                .rows()
                .forEach(row -> TableCopy.put(tables, row));
        TableCopy.complete(tables);
        return tables;
    }

    private static List<Agreement.Finding> found(List<List<MirrorWords>> mirrors) {
        return Agreement.of(tables(), servers(CLUSTER, mirrors)).findings();
    }

    private static void finds(String text, List<List<MirrorWords>> mirrors) {
        List<Agreement.Finding> found = found(mirrors);
        assertEquals(1, found.size(), found.toString());
        assertTrue(found.getFirst().toString().contains(text), found.toString());
        assertEquals("db", found.getFirst().volume());
    }

    @Test
    void devicesThatHoldWhatTheTablesSayAgree() {
        List<List<MirrorWords>> same = List.of(List.of(mirror(1, 3, 0)), List.of(mirror(2, 3, 0)));
        assertEquals(
                new CheckReport(1, 2, 2, 2, List.of()),
                Agreement.of(tables(), servers(CLUSTER, same)));
        assertEquals(new CheckReport(1, 0, 2, 0, List.of()), Agreement.of(tables(), List.of()));
    }

    @Test
    void reportsADeviceThatIsNewerThanTheTables() {
        finds("older than", List.of(List.of(mirror(1, 30, 0)), List.of(mirror(2, 3, 0))));
    }

    @Test
    void aMirrorThatLacksWhatItShouldHaveIsNamed() {
        finds("lacks 4 blocks", List.of(List.of(mirror(1, 3, 4))));
        finds("is not on /disk", List.of(List.of(mirror(1, 3, 0)), List.of()));
    }

    @Test
    void aMirrorInAnotherPlaceOrInNoTableIsNamed() {
        finds("s1", List.of(List.of(), List.of(mirror(1, 3, 0), mirror(2, 3, 0))));
        finds("stays where it is", List.of(List.of(mirror(1, 3, 0), mirror(5, 3, 0))));
    }

    @Test
    void writesAndSnapshotsAfterTheTablesAreNamed() {
        MirrorWords further = mirror(2, 3, 0, new Position(3, 6), List.of());
        finds("ends before mirror 2", List.of(List.of(mirror(1, 3, 0)), List.of(further)));
        MirrorWords cut =
                mirror(2, 3, 0, new Position(3, 5), List.of(new CutWords(90, new Position(3, 4))));
        finds("snapshot 90", List.of(List.of(mirror(1, 3, 0)), List.of(cut)));
    }

    @Test
    void devicesOfAnotherClusterAreRefused() {
        List<ServerWords> foreign = servers(new UUID(8, 8), List.of(List.of(mirror(1, 3, 0))));
        assertThrows(StorageException.class, () -> Agreement.of(tables(), foreign));
    }

    @Test
    void aMirrorThatWasResyncedInAnEpochWithoutWritesIsNotFurther() {
        MirrorWords resynced = mirror(2, 3, 0, new Position(4, 5), List.of());
        assertEquals(List.of(), found(List.of(List.of(mirror(1, 3, 0)), List.of(resynced))));
    }
}
