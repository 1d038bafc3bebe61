package io.ashlar.dataplane.nvme;

import static io.ashlar.dataplane.nvme.HostPdus.HOST;
import static io.ashlar.dataplane.nvme.HostPdus.READ;
import static io.ashlar.dataplane.nvme.HostPdus.WRITE;
import static io.ashlar.dataplane.nvme.HostPdus.connect;
import static io.ashlar.dataplane.nvme.HostPdus.connectData;
import static io.ashlar.dataplane.nvme.HostPdus.entry;
import static io.ashlar.dataplane.nvme.HostPdus.io;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.front.InFlightLimits;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Controllers with several I/O queues, which the host closes and connects again. */
final class IoQueuesTest {

    private static final int BUSY = 0x181;
    private static final Duration NEVER = Duration.ofHours(1);

    /** It has 10 extra queues, and a budget of 1024 bytes. */
    private final NvmeTestServer server =
            new NvmeTestServer(
                    HostSecrets.NONE,
                    new NvmeLimits(50, 50, NEVER, NEVER, NEVER, NEVER, NEVER),
                    new InFlightLimits(1024, 1024, 1024, 0, 0, NEVER));

    private final NvmeTestServer.Volume volume = server.add(1 << 20);
    private final String nqn = volume.nqn().toString();
    private final List<RawQueue> queues = new ArrayList<>();
    private final RawQueue admin = open();
    private final int controller = RawHost.enable(admin, nqn, 0);

    IoQueuesTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        for (RawQueue queue : queues) {
            queue.close();
        }
        server.close();
    }

    private RawQueue open() throws IOException {
        queues.add(new RawQueue(server.address(), false));
        return queues.getLast();
    }

    private int join(int queueId) throws IOException {
        return open().call(connect(queueId, 32, 0), connectData(nqn, HOST, controller)).status();
    }

    private RawQueue joined(int queueId) throws IOException {
        assertEquals(0, join(queueId));
        return queues.getLast();
    }

    private static RawQueue.Response ask(RawQueue admin, int count) throws IOException {
        return admin.call(entry(0x09, 0, 0, 0).putInt(40, 7).putInt(44, (count - 1) * 0x1_0001));
    }

    private long grantedToAnotherController() throws IOException {
        RawQueue other = open();
        RawHost.enable(other, nqn, 0);
        return (ask(other, 1024).result() & 0xffff) + 1;
    }

    @Test
    void allGrantedQueuesShowTheSameData() throws IOException {
        byte[] block = TestValues.filled(7, 512);
        assertEquals(0x1_0001, ask(admin, 2).result());
        assertEquals(0x1_0001, ask(admin, 4).result(), "the first answer stays");

        assertEquals(0, joined(2).call(io(WRITE, 1, 5, 1), block).status());
        assertArrayEquals(block, joined(1).call(io(READ, 1, 5, 1)).data().array());
        assertEquals(0x4182, join(3));
        assertEquals(BUSY, join(2));
        assertEquals(0x400c, ask(admin, 2).status());
        assertEquals(1, volume.steering().attachments.get());
    }

    @Test
    void furtherQueuesLeaveRoomForOtherControllers() throws IOException {
        assertEquals(0x7_0007, ask(admin, 1024).result());
        assertEquals(4, grantedToAnotherController());
        assertEquals(1, grantedToAnotherController());

        RawHost.configure(admin, 0x46_4001);
        assertEquals(8, grantedToAnotherController());
    }

    @Test
    void anIdleQueueCanBeConnectedAgain() throws IOException {
        for (int round = 0; round < 3; round++) {
            try (RawQueue queue = joined(1)) {
                assertEquals(0, queue.call(io(WRITE, 1, 0, 1), new byte[512]).status());
            }
        }
        assertEquals(1, volume.attached().size());
    }

    @Test
    void anAbandonedWriteDetachesTheController() throws IOException {
        Queue<Runnable> replies = new ConcurrentLinkedQueue<>();
        volume.steering().replies = replies::add;
        ask(admin, 2);
        RawQueue other = joined(2);
        try (RawQueue queue = joined(1)) {
            queue.send(queue.pdus.capsule(io(WRITE, 1, 0, 1), new byte[512]));
            Await.until(() -> replies.size() == 1);
        }

        other.assertClosed();
        assertEquals(0, volume.steering().attachments.get());
        assertEquals(BUSY, join(1));
    }

    @Test
    void writesAreResentEvenIfTheBudgetCannotHoldAllQueues() throws IOException {
        Queue<Runnable> replies = new ConcurrentLinkedQueue<>();
        volume.steering().replies = replies::add;
        ask(admin, 2);
        RawQueue first = joined(1);
        first.send(first.pdus.capsule(io(WRITE, 1, 0, 2), new byte[1024]));
        Await.until(() -> replies.size() == 1);
        volume.attached().getFirst().makeWritesWait();
        RawQueue second = joined(2);
        second.send(second.pdus.capsule(io(WRITE, 1, 2, 2), new byte[1024]));
        Await.until(() -> replies.size() == 2);
        volume.attached().getFirst().makeWritesWait();

        volume.steering().replies = Runnable::run;
        volume.attached().getFirst().resend(() -> replies.forEach(Runnable::run));

        for (RawQueue queue : List.of(first, second)) {
            assertEquals(0, queue.response().status());
            assertEquals(0, queue.call(io(READ, 2, 0, 2)).status());
        }
    }
}
