package io.ashlar.ops.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.fstab.Fstab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FstabTest {

    private static final Fstab OTHERS =
            new Fstab("# /dev/sdb /srv/db ext4\n\n  UUID=1\t/home/  ext4 defaults 0 2\n");
    private static final NbdDevice DEVICE = new NbdDevice(0);
    private static final Path DIRECTORY = Path.of("/srv/db");

    @Test
    void addsTheLineThatTheManualExplains() throws IOException {
        String line =
                new Fstab("")
                        .with(AttachUnit.of("db").name(), DEVICE.toString(), DIRECTORY, "ext4")
                        .text()
                        .strip();
        assertTrue(
                Files.readString(Path.of("docs/use/clients.md")).contains("'" + line + "'"), line);
    }

    @Test
    void findsAndRemovesItsLineAndKeepsTheOthers() {
        Path odd = Path.of("/srv/a b\\040$1\n");
        Fstab added =
                new Fstab(OTHERS.text().strip())
                        .with(AttachUnit.of("db").name(), DEVICE.toString(), odd, "xfs");

        assertTrue(added.mounts("db", odd));
        assertFalse(added.mounts("db2", DIRECTORY));
        assertEquals(OTHERS, added.without(added.entries().getLast()));
    }

    @Test
    void refusesASecondUseOfAVolumeOrDirectory() {
        Fstab added = OTHERS.with(AttachUnit.of("db").name(), DEVICE.toString(), DIRECTORY, "ext4");

        assertThrows(StorageException.class, () -> added.mounts("db", Path.of("/mnt")));
        assertThrows(StorageException.class, () -> added.mounts("logs", DIRECTORY));
        assertThrows(StorageException.class, () -> added.mounts("logs", Path.of("/home")));
    }
}
