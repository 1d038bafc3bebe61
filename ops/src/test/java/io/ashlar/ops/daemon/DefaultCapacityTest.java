package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultCapacityTest {
    private static final long TB = 1_000_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        "/,xfs,'',lost+found,99",
        "/,ext4,a/b,lost+found,99",
        "/,xfs,device,metadata,90",
        "/,xfs,a/b,a/c,90",
        "/var/disk,xfs,'',lost+found,90",
        "/,btrfs,'',lost+found,90"
    })
    void aDeviceTakesNearlyAllOfAFileSystemOnlyIfItIsAlone(
            String root,
            String type,
            String device,
            String other,
            long percent,
            @TempDir Path scratch)
            throws IOException {
        Path disk = scratch.toRealPath().resolve("a disk");
        Files.createDirectories(disk.resolve(other));
        List<String> mounts =
                List.of(
                        "9 1 8:1 %s %s rw shared:1 - %s /dev/sdb rw"
                                .formatted(root, disk.toString().replace(" ", "\\040"), type));
        assertEquals(TB / 100 * percent, DefaultCapacity.of(disk.resolve(device), TB, mounts));
        assertEquals(900_000_000, DefaultCapacity.of(disk.resolve(device), TB / 1000, mounts));
    }
}
