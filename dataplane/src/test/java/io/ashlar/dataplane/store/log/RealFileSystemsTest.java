package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.LoopDisk;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that need a real file system on a block device. They require root. */
class RealFileSystemsTest {

    private static final int BLOCKS = 256;

    private static final String FILL =
            """
            sync -f "$0"
            for size in 16M 1M 64K 4K; do
              n=0
              while fallocate -l $size "$0/$size-$((n += 1))" 2>/dev/null; do :; done
            done
            """;

    private static final String REPLACE_BY_COPY =
            """
            test -s "$0/headroom"
            mv "$0" "$0.old"
            cp -a --sparse=always --reflink=never "$0.old" "$0"
            rm -r "$0.old"
            """;

    private static final String TABLES_ARE_PREALLOCATED =
            """
            for file in "$0"/{table,map}-{a,b}; do test "$(du -k "$file" | cut -f 1)" -ge 1024; done
            """;

    @TempDir private Path directory;
    private long seq;

    private static LogStore newDevice(Path at) throws IOException {
        Samples.format(Files.createDirectory(at), "64MiB");
        LogStore store = LogStore.open(at, Samples.CLUSTER, LogOptions.DEFAULT);
        new BlockingClient(store).create(Samples.M1, 1, 1000);
        return store;
    }

    private void write(BlockingClient client, int blocks) {
        seq++;
        Change change = Samples.data(0, Samples.payload(seq, blocks));
        client.change(Samples.M1, seq, change);
    }

    /** On btrfs, overwriting a segment or a table needs new space. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullBtrfsRefusesWritesAndDoesNotFailTheDevice(boolean copied) throws IOException {
        Path mount = directory.resolve("disk");
        Path device = mount.resolve("device");
        try (var _ = new LoopDisk(directory.resolve("image"), "btrfs", 400 << 20, mount)) {
            Path others = Files.createDirectory(mount.resolve("others"));
            newDevice(device).close();
            if (copied) {
                assertTrue(LoopDisk.run("bash", "-ec", REPLACE_BY_COPY, device.toString()));
            }
            try (LogStore store = LogStore.open(device, Samples.CLUSTER, LogOptions.DEFAULT)) {
                BlockingClient client = new BlockingClient(store);
                for (int i = 0; i < 80; i++) { // until segments are reused
                    write(client, BLOCKS);
                }
                client.done(Samples.M1, new StoreRequest.Sync());
                assertTrue(LoopDisk.run("bash", "-c", FILL, others.toString()));

                // Writes that are in flight when the device notices must still succeed.
                for (int i = 0; i < 60 && store.roomBytes() > 0; i++) {
                    write(client, BLOCKS);
                }
                write(client, BLOCKS);
                client.done(Samples.M1, new StoreRequest.Sync());
                assertEquals(0, store.roomBytes());
                client.done(Samples.M1, Samples.zero(1, ++seq, Samples.range(1, 1), true));
                client.done(Samples.M1, new StoreRequest.Sync());
                assertEquals(Optional.empty(), store.failure());
            }
            try (LogStore store = LogStore.open(device, Samples.CLUSTER, LogOptions.DEFAULT)) {
                BlockingClient client = new BlockingClient(store);
                assertEquals(seq, store.recovered().getFirst().last().seq());
                assertEquals(0, store.roomBytes());

                assertTrue(LoopDisk.run("rm", "-r", others.toString()));
                assertTrue(LoopDisk.run("btrfs", "filesystem", "sync", mount.toString()));
                client.done(Samples.M1, new StoreRequest.Sync());
                client.done(Samples.M1, new StoreRequest.Sync());
                assertTrue(store.roomBytes() > 0);
            }
        }
    }

    /** A copy has no preallocated space, and has holes where a segment was not filled. */
    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void aCopiedDeviceDoesNotFailWhenItsFileSystemFillsUp(String type) throws IOException {
        Path original = directory.resolve("original");
        try (LogStore store = newDevice(original)) {
            BlockingClient client = new BlockingClient(store);
            for (int i = 0; i < 6; i++) { // each fills only half a segment
                write(client, BLOCKS);
            }
            client.done(Samples.M1, new StoreRequest.Sync());
        }
        Path mount = directory.resolve("disk");
        Path copy = mount.resolve("device");
        try (var _ = new LoopDisk(directory.resolve("image"), type, 400 << 20, mount)) {
            Path others = Files.createDirectory(mount.resolve("others"));
            assertTrue(
                    LoopDisk.run(
                            "cp", "-a", "--sparse=always", original.toString(), copy.toString()));
            try (LogStore store = LogStore.open(copy, Samples.CLUSTER, LogOptions.DEFAULT)) {
                BlockingClient client = new BlockingClient(store);
                client.done(Samples.M1, new StoreRequest.Sync());
                long roomBefore = store.roomBytes();
                assertTrue(LoopDisk.run("bash", "-ec", TABLES_ARE_PREALLOCATED, copy.toString()));
                assertTrue(LoopDisk.run("bash", "-c", FILL, others.toString()));

                for (int i = 0; i < 200 && store.roomBytes() > 0; i++) {
                    write(client, BLOCKS / 4);
                }
                client.done(Samples.M1, new StoreRequest.Sync());
                assertTrue(store.roomBytes() < roomBefore / 2, store.roomBytes() + " bytes");
                assertEquals(Optional.empty(), store.failure());
            }
        }
    }

    /** A short write leaves the log's end inside a sector, where no direct write can start. */
    @Test
    void aDiskWith4KiBSectorsKeepsItsDirectWrites() throws IOException {
        Path mount = directory.resolve("disk");
        try (var _ = new LoopDisk(directory.resolve("image"), "ext4", 600 << 20, 4096, mount);
                LogStore store = newDevice(mount.resolve("device"))) {
            BlockingClient client = new BlockingClient(store);
            store.expectReads(Samples.M1, false);
            write(client, 1);
            for (int i = 0; i < 4; i++) {
                write(client, 64);
            }
            client.done(Samples.M1, new StoreRequest.Sync());
            long direct = store.directBytes();
            assertTrue(direct >= 3 * 64 * 4096, direct + " bytes");
        }
    }
}
