package io.ashlar.metadata.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log opens after any ordinary crash, and is refused if the disk lost acknowledged entries. */
class LogFilesTest {

    private static final int ENTRIES = 20;
    private static final int SECTOR = 512;

    private final Random random = new Random(7);
    private Path root = Path.of("d");

    @BeforeEach
    void makeDirectories(@TempDir Path home) throws IOException {
        root = home;
        Files.createDirectories(root.resolve("current"));
    }

    private LogFiles files() {
        return new LogFiles(root, Disk.REAL);
    }

    private Path file(String name) {
        return root.resolve("current").resolve(name);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> all = Files.list(root.resolve("current"))) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    /** Writes entries of 300 bytes in Ratis' format. */
    private byte[] log(long first, int count) throws IOException {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        byte[] header = new byte[SegmentedRaftLogFormat.getHeaderLength()];
        SegmentedRaftLogFormat.getHeaderBytebuffer().get(header);
        log.write(header);
        for (long index = first; index < first + count; index++) {
            byte[] event = new byte[300];
            random.nextBytes(event);
            ByteArrayOutputStream entry = new ByteArrayOutputStream();
            LogEntryProto.newBuilder()
                    .setTerm(1)
                    .setIndex(index)
                    .setStateMachineLogEntry(
                            StateMachineLogEntryProto.newBuilder()
                                    .setLogData(ByteString.copyFrom(event)))
                    .build()
                    .writeDelimitedTo(entry);
            CRC32C sum = new CRC32C();
            sum.update(entry.toByteArray());
            log.write(entry.toByteArray());
            log.write(ByteBuffer.allocate(4).putInt((int) sum.getValue()).array());
        }
        return log.toByteArray();
    }

    private void refused(boolean torn, String file) {
        StorageException e = assertThrows(StorageException.class, () -> files().check(torn));
        assertEquals(ErrorCode.CORRUPT, e.code());
        assertTrue(String.valueOf(e.getMessage()).contains(file), e.toString());
    }

    private long end() throws IOException {
        return files().end().orElseThrow().getIndex();
    }

    /** A disk may persist any subset of the sectors of unsynced writes. */
    @Test
    void endsBeforeTheFirstSectorThatAPowerCutLeftOut() throws IOException {
        byte[] log = log(0, ENTRIES);
        for (int sector = 1; sector < log.length / SECTOR; sector++) {
            Files.write(
                    file("log_inprogress_0"), withoutSector(sector, Arrays.copyOf(log, 1 << 16)));
            files().check(true);
            long end = end();
            assertTrue(end < ENTRIES - 1, "ends at " + end);
            assertTrue(end >= sector * SECTOR / 320 - 1, sector + " ends at " + end);
            files().check(false);
        }
    }

    /** A power cut cannot lose synced data, so this damage is the disk's fault. */
    @Test
    void isRefusedIfMoreFollowsAMissingSectorThanOneSyncWrites() throws IOException {
        int entries = 2 * LogFile.MAX_UNSYNCED_ENTRIES;
        byte[] log = Arrays.copyOf(log(40, entries), 1 << 17);
        int size = log(40, 2).length - log(40, 1).length;
        for (int entry : new int[] {4, 50, LogFile.MAX_UNSYNCED_ENTRIES - 4}) {
            Files.write(file("log_inprogress_40"), withoutSector(entry * size / SECTOR, log));
            refused(true, "log_inprogress_40");
        }
        int entry = LogFile.MAX_UNSYNCED_ENTRIES + 4;
        Files.write(file("log_inprogress_40"), withoutSector(entry * size / SECTOR, log));
        files().check(true);
        assertTrue(end() >= 40 + LogFile.MAX_UNSYNCED_ENTRIES, "ends at " + end());
    }

    private static byte[] withoutSector(int sector, byte[] log) {
        byte[] found = log.clone();
        Arrays.fill(found, sector * SECTOR, (sector + 1) * SECTOR, (byte) 0);
        return found;
    }

    @Test
    void opensWhereverTheLastWriteWasCutShort() throws IOException {
        byte[] log = log(0, ENTRIES);
        for (int length = 0; length < log.length; length += 37) {
            Files.write(
                    file("log_inprogress_0"), Arrays.copyOf(Arrays.copyOf(log, length), 1 << 16));
            files().check(true);
            Files.write(file("log_inprogress_0"), Arrays.copyOf(log, length));
            files().check(true);
        }
    }

    /**
     * There is no sign of a torn write: the entry was once complete, and may have been
     * acknowledged.
     */
    @Test
    void isRefusedIfTheLastEntryIsCorrupt() throws IOException {
        byte[] log = Arrays.copyOf(log(0, ENTRIES), 1 << 16);
        log[ENTRIES * 310] ^= 4;
        Files.write(file("log_inprogress_0"), log);
        refused(true, "log_inprogress_0");
    }

    @Test
    void isRefusedIfALogThatWasClosedEndsInZeros() throws IOException {
        byte[] log = log(0, ENTRIES);
        Arrays.fill(log, log.length - SECTOR, log.length, (byte) 0);
        Files.write(file("log_inprogress_0"), log);
        refused(false, "log_inprogress_0");
    }

    @Test
    void isRefusedIfAFullFileLacksItsEnd() throws IOException {
        byte[] log = log(0, ENTRIES);
        Files.write(file("log_20-39"), log(20, ENTRIES));
        Files.write(file("log_0-19"), Arrays.copyOf(Arrays.copyOf(log, log.length / 2), 1 << 16));
        refused(true, "log_0-19");
        Files.write(file("log_0-19"), log(0, ENTRIES / 2));
        refused(true, "log_0-19");
        refused(false, "log_0-19");
    }

    /** To drop conflicting entries, Ratis truncates the last file and then renames it. */
    @Test
    void opensWhereAFileWasCutAndNotYetRenamed() throws IOException {
        Files.write(file("log_0-19"), log(0, ENTRIES));
        Files.write(file("log_20-39"), log(20, ENTRIES / 2));
        refused(false, "log_20-39");
        files().check(true);
        assertEquals(List.of("log_0-19", "log_20-29"), names());
        assertEquals(29, end());
        files().check(false);
    }
}
