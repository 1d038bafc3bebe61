package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks P8 on real devices: one volume fills them all, and another continues without free space.
 */
@Timeout(120)
@Tag("long")
class FullDevicesTest {

    private static final int ENOSPC = 28;
    private static final int MIB = 1 << 20;
    private static final int SMALL = 8 * MIB;
    private static final int BALLAST = 64 * MIB;

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestCluster(directory, FullDevicesTest::setUp);
        cluster.createVolume("small", SMALL);
        cluster.createVolume("ballast", BALLAST);
    }

    private static void setUp(ServerSetup server) {
        server.useOneDevice(BALLAST);
        // A lease that followed its client would change the epochs that the test compares.
        server.leaseFollowDelay = Duration.ZERO;
    }

    /** False if there is no space for it; any other error ends the test. */
    private static boolean written(NbdClient client, long offset, byte[] data) throws IOException {
        try {
            client.write(offset, data);
            return true;
        } catch (NbdClient.Refused refused) {
            assertEquals(ENOSPC, refused.error());
            return false;
        }
    }

    /** Writes ever smaller pieces until not even a block finds space; returns how many bytes. */
    private static int fill(NbdClient client, int from) throws IOException {
        int at = fillUpTo(client, from, client.size());
        assertTrue(at < client.size(), "all " + at + " bytes found space");
        return at;
    }

    private static int fillUpTo(NbdClient client, int from, long end) throws IOException {
        int at = from;
        for (int piece = MIB; piece >= 4096; piece /= 4) {
            while (at + piece <= end && written(client, at, TestValues.random(at, piece))) {
                at += piece;
            }
        }
        return at;
    }

    @Test
    void aVolumeOnFullDevicesGetsNoSpaceAndSuffersNothingElse() throws Exception {
        byte[] content = TestValues.random(1, SMALL / 2);
        try (NbdClient holder = cluster.connect("server-1", "small");
                NbdClient other = cluster.connect("server-2", "small");
                NbdClient ballast = cluster.connect("server-3", "ballast")) {
            holder.write(0, content);
            other.flush();
            long epoch = cluster.epoch("small");
            int filled = fill(ballast, 0);
            assertTrue(filled > BALLAST / 2, "full after " + filled + " bytes");
            int used = fill(holder, content.length); // what its own tail still kept
            used = fill(other, used); // refused as well, even if a busy mirror has just left
            assertArrayEquals(content, other.read(0, content.length));
            holder.flush();
            other.flush();
            other.trim(SMALL / 4, 2 * MIB);
            Await.until(
                    "what was trimmed is there again",
                    30,
                    () -> written(other, 0, TestValues.random(1, 4096)));
            assertEquals(epoch, cluster.epoch("small"));
            Await.until("three are in sync", 30, () -> cluster.inSync("small") == 3);

            filled = fill(ballast, filled);
            cluster.stop("server-1");
            Await.until("another has it", 30, () -> cluster.epoch("small") > epoch);
            // Data that only the removed device had no space for. A mirror that has missed more
            // than its allowance must wait at the headroom, which SpaceAdmissionTest checks.
            fillUpTo(other, used, used + MIB);
            other.flush();
            assertArrayEquals(new byte[MIB], other.read(SMALL / 4, MIB));
            other.trim(SMALL / 4, 2 * MIB);
            cluster.start("server-1");
            Await.until(
                    "the mirror on a full device is back", 30, () -> cluster.inSync("small") == 3);

            long taken = cluster.epoch("small");
            ballast.trim(0, filled);
            Await.until("there is space again", 30, () -> written(other, 0, content));
            assertArrayEquals(content, other.read(0, content.length));
            assertEquals(taken, cluster.epoch("small"));
        }
    }
}
