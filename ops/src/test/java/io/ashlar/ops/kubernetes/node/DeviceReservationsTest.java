package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Selects the loop devices that reserve nothing any more. */
class DeviceReservationsTest {

    private static final Path LOOP = Path.of("/dev/loop3");

    private static List<Path> unused(String backingFile, String... mountedNodes) {
        List<String> lines =
                Stream.of(mountedNodes)
                        .map(node -> "36 35 0:5 " + node + " /pod rw - devtmpfs udev rw")
                        .toList();
        return DeviceReservations.unused(Map.of(LOOP, backingFile), MountTable.parse(lines));
    }

    @Test
    void keepsARemovedDeviceWhileAWorkloadHasItsNodeOrThatOfItsLoopDevice() {
        assertEquals(List.of(), unused("/dev/nvme1n1 (deleted)", "/nvme1n1//deleted"));
        assertEquals(List.of(), unused("/nvme1n1 (deleted)", "/loop3"));
    }

    @Test
    void releasesARemovedDeviceWithoutWorkloads() {
        assertEquals(List.of(LOOP), unused("/dev/nvme1n1 (deleted)"));
        assertEquals(List.of(LOOP), unused("/nvme1n1 (deleted)", "/nvme1n11//deleted", "/loop30"));
    }

    @Test
    void leavesExistingDevicesAndOtherFilesAlone() {
        assertEquals(List.of(), unused("/dev/nvme1n1"));
        assertEquals(List.of(), unused("/images/nvme1n1 (deleted)"));
    }
}
