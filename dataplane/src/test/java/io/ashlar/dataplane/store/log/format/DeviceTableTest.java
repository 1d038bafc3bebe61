package io.ashlar.dataplane.store.log.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.log.Samples;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceTableTest {

    private static final PageCacheIdentity IDENTITY = new PageCacheIdentity("b1", "ext4 7");
    private static final String WITHOUT_MOUNT = "02000000" + "6231" + "00" + "00" + "00".repeat(12);

    private static DeviceTable decode(String hex) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        return DeviceTable.decode(bytes.order(ByteOrder.LITTLE_ENDIAN));
    }

    /** Older software reads the fields that it knows, and ignores the rest. */
    @Test
    void theMountFollowsTheRows() {
        DeviceTable table = new DeviceTable(IDENTITY, false, false, 0, List.of());
        String bytes = WITHOUT_MOUNT + "06000000" + "657874342037";
        assertEquals(bytes, HexFormat.of().formatHex(table.encode()));
        assertEquals(table, decode(bytes));
    }

    @Test
    void lineagesFollowTheKeys() {
        MirrorRow old = new MirrorRow(new MirrorId(7), Samples.label(5, 256), Standing.NEW, 1);
        MirrorRow clone = old.with(old.label().withLineage(Optional.of(new Lineage(2, 3, 1, 9))));
        String before =
                HexFormat.of()
                        .formatHex(
                                new DeviceTable(IDENTITY, false, false, 0, List.of(old)).encode());
        DeviceTable table = new DeviceTable(IDENTITY, false, false, 0, List.of(clone));
        String bytes =
                before
                        + "00000000"
                        + "01000000"
                        + "0700000000000000"
                        + "0200000000000000"
                        + "0300000000000000"
                        + "01000000"
                        + "0900000000000000";

        assertEquals(bytes, HexFormat.of().formatHex(table.encode()));
        assertEquals(table, decode(bytes));
        assertEquals(List.of(old), decode(before).rows());

        Lineage withCut = new Lineage(2, 3, 1, 9).withOriginCut(4, new Position(5, 6));
        table =
                new DeviceTable(
                        IDENTITY,
                        false,
                        false,
                        0,
                        List.of(old.with(old.label().withLineage(Optional.of(withCut)))));
        bytes +=
                "01000000"
                        + "0700000000000000"
                        + "04000000"
                        + "0500000000000000"
                        + "0600000000000000";
        assertEquals(bytes, HexFormat.of().formatHex(table.encode()));
        assertEquals(table, decode(bytes));
    }

    @Test
    void aTableOfSoftwareThatKnewNoMountIsJudgedByItsBoot() {
        DeviceTable left = decode(WITHOUT_MOUNT);
        assertFalse(left.mayLackWrites(IDENTITY));
        assertTrue(left.mayLackWrites(new PageCacheIdentity("b2", "ext4 7")));
    }

    @Test
    void aRemountedFileSystemMayHaveLostUnsyncedWrites() {
        PageCacheIdentity remounted = new PageCacheIdentity("b1", "ext4 9");
        assertTrue(new DeviceTable(IDENTITY, false, false, 0, List.of()).mayLackWrites(remounted));
        assertFalse(new DeviceTable(IDENTITY, true, false, 0, List.of()).mayLackWrites(remounted));
        assertFalse(new DeviceTable(IDENTITY, false, false, 0, List.of()).mayLackWrites(IDENTITY));
    }

    @Test
    void aCopyOfARunningDeviceMayLackWritesAndOneOfAStoppedDeviceDoesNot(@TempDir Path directory)
            throws IOException {
        Path log = Files.createFile(directory.resolve(LogFile.NAME));
        String original = PageCacheIdentity.logFile(directory);
        Files.move(
                Files.copy(log, directory.resolve("copy")),
                log,
                StandardCopyOption.REPLACE_EXISTING);
        PageCacheIdentity before = new PageCacheIdentity("b1", "ext4 7" + original);
        PageCacheIdentity copied =
                new PageCacheIdentity("b1", "ext4 7" + PageCacheIdentity.logFile(directory));

        assertTrue(new DeviceTable(before, false, false, 0, List.of()).mayLackWrites(copied));
        assertFalse(new DeviceTable(before, true, false, 0, List.of()).mayLackWrites(copied));
        // Earlier versions named no log file.
        assertFalse(new DeviceTable(IDENTITY, false, false, 0, List.of()).mayLackWrites(copied));
    }
}
