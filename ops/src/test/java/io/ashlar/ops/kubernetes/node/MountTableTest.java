package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MountTableTest {

    private static final Path LOOP = Path.of("/dev/loop7");

    private static final MountTable TABLE =
            MountTable.parse(
                    List.of(
                            "36 35 7:7 / /staging rw,noatime master:1 - ext4 /dev/loop7 rw",
                            "37 35 7:7 / /a\\040pod ro,noatime - ext4 /dev/loop7 rw",
                            "38 35 0:5 /loop7 /block rw shared:2 master:3 - devtmpfs udev rw",
                            "39 35 0:5 /loop77 /other rw - devtmpfs udev rw",
                            "40 35 7:8 / /staging rw - xfs /dev/loop8 rw"));

    @Test
    void findsTheMountPointsOfADevice() {
        assertEquals(
                List.of(Path.of("/staging"), Path.of("/a pod"), Path.of("/block")),
                TABLE.mountPointsOf(LOOP));
    }

    @Test
    void theTopmostMountWins() {
        assertEquals("xfs", TABLE.at(Path.of("/staging")).orElseThrow().fsType());
        assertTrue(TABLE.at(Path.of("/nowhere")).isEmpty());
    }

    @Test
    void detectsReadOnlyMountsAndDeviceNodes() {
        assertTrue(TABLE.at(Path.of("/a pod")).orElseThrow().readOnly());
        assertFalse(TABLE.at(Path.of("/a pod")).orElseThrow().isNode(LOOP));
        assertTrue(TABLE.at(Path.of("/block")).orElseThrow().isNode(LOOP));
    }
}
