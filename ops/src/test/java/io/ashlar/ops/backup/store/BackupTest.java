package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Which backups the next one may share data with. */
class BackupTest {

    private static final ClusterId HERE = new ClusterId(new UUID(1, 1));
    private static final ClusterId REBUILT = new ClusterId(new UUID(2, 2));

    private static final Backup BACKUP =
            new Backup(
                    Backup.FORMAT,
                    HERE.toString(),
                    "data",
                    1,
                    "monday",
                    5,
                    0,
                    4096,
                    4096,
                    4096,
                    "",
                    false,
                    new Place("data/packs/a", 0, 1),
                    "crash");

    private static SnapshotRow snapshot(long volume, long id) {
        return new SnapshotRow(
                new SnapshotId(id), new VolumeId(volume), "tuesday", 4096, 0, List.of());
    }

    @Test
    void isABaseOfLaterSnapshotsOfItsVolume() {
        assertTrue(BACKUP.isBaseOf(HERE, snapshot(1, 9)));
        assertFalse(BACKUP.isBaseOf(HERE, snapshot(1, 4)));
        assertFalse(BACKUP.isBaseOf(HERE, snapshot(2, 9)));
    }

    /** That cluster gave its first volume the same id, and counts its changes from 1 again. */
    @Test
    void isNoBaseInAClusterThatWasRebuilt() {
        assertFalse(BACKUP.isBaseOf(REBUILT, snapshot(1, 9)));
    }

    @Test
    void isTrustedBeyondTheSmallestEarlierSizeOnlyOnceItIsRepaired() {
        BackupMap map = new BackupMap();
        map.parts().put(3, new BackupMap.Part(BACKUP.map(), List.of("data/packs/b"), 1));
        byte[] before = map.bytes();
        assertEquals(4096, BackupMap.read(before).completeBelow(8192, 4096));

        map.markRepaired();

        assertEquals(8192, BackupMap.read(map.bytes()).completeBelow(8192, 4096));
        assertArrayEquals(
                before, Arrays.copyOf(map.bytes(), before.length), "what earlier versions read");
    }

    @Test
    void isReadButNoBaseIfItDoesNotNameItsCluster() throws IOException {
        ObjectNode root = Json.MAPPER.valueToTree(BACKUP);
        root.remove("cluster");
        Backup old = Json.MAPPER.treeToValue(root, Backup.class);
        assertEquals(BACKUP.map(), old.map());
        assertFalse(old.isBaseOf(HERE, snapshot(1, 9)));
    }
}
