package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A large device opens quickly only if the disk reads many segment headers at once. */
final class HeaderPrefetchTest {

    @Test
    void theHeadersInTheFileArePrefetched() throws IOException {
        Superblock superblock =
                new Superblock(Samples.DEVICE, Samples.CLUSTER, 16L << 20, 1 << 20, 512);
        Segments segments = new Segments(superblock);
        ForgetfulDisk disk = new ForgetfulDisk();
        DeviceFormat.format(disk, superblock);
        DeviceFile log = disk.open(LogFile.NAME).orElseThrow();
        log.write(ByteBuffer.allocate(512), segments.start(2));
        List<Long> prefetched = new ArrayList<>();
        CachedBytes cache =
                new CachedBytes() {
                    @Override
                    public boolean read(int length, long at, Sink sink) {
                        return false;
                    }

                    @Override
                    public boolean fetch(int length, long at, Sink sink) {
                        prefetched.add(at);
                        return false;
                    }
                };

        var _ = new LogScan(superblock, log, cache, segments, LogPosition.START, 0);

        assertEquals(List.of(segments.start(0), segments.start(1), segments.start(2)), prefetched);
    }
}
