package io.ashlar.dataplane.nbd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.front.InFlightLimits;
import io.ashlar.dataplane.front.MemoryVolume;
import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.Dialogue;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks clients that left while the server could not notice, and clients that only appear to have
 * left.
 */
@Timeout(60)
class DepartedClientsTest {

    private static final int MIB = 1 << 20;
    private static final byte[] OLD = {1, 1, 1};

    @TempDir Path scratch;

    /** A loop that does not run until it is woken, and for long enough to notice that. */
    private static final class Sleep implements AutoCloseable {

        private final CountDownLatch asleep = new CountDownLatch(1);
        private final CountDownLatch woken = new CountDownLatch(1);

        Sleep(EventLoop loop) throws InterruptedException {
            var _ =
                    loop.submit(() -> {
                        asleep.countDown();
                        return woken.await(20, TimeUnit.SECONDS);
                    });
            asleep.await();
        }

        @Override
        public void close() {
            try {
                assertFalse(woken.await(400, TimeUnit.MILLISECONDS), "nobody else wakes it");
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            woken.countDown();
        }
    }

    @Test
    void aWriteIsNotExecutedWhoseClientLeftWhileTheServerSlept() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            try (var _ = new Sleep(volume.loop())) {
                client.write(0, 1, 0, OLD);
                client.close();
            }
            Await.until(() -> volume.steering().attachments.get() == 0);
            assertEquals(0, volume.steering().requests.get());
        }
    }

    @Test
    void soItIsWithALocalClient() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX);
            client.connect(UnixDomainSocketAddress.of(server.socket));
            client.read(ByteBuffer.allocate(18));
            client.write(ByteBuffer.allocate(4).putInt(3).flip());
            client.write(
                    ByteBuffer.wrap(
                            Dialogue.optionBytes(OptionCode.EXPORT_NAME, RawClient.ascii("vol"))));
            client.read(ByteBuffer.allocate(10));
            try (var _ = new Sleep(volume.loop())) {
                int write = Command.WRITE.number();
                byte[] header = RawClient.header(Dialect.SIMPLE, 0, write, 1, 0, OLD.length);
                client.write(ByteBuffer.wrap(Dialogue.concat(header, OLD)));
                client.close();
            }
            Await.until(() -> volume.steering().attachments.get() == 0);
            assertEquals(0, volume.steering().requests.get());
        }
    }

    /** However short the time in which the loop saw to other things. */
    @Test
    void aRollCallFindsAClosedClientBeforeItsWriteIsRead() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            RawClient stays = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            RawClient leaves = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            int left =
                    volume.loop()
                            .submit(() -> {
                                leaves.write(0, 1, 0, OLD);
                                leaves.close();
                                volume.attached().forEach(MemoryVolume::callRoll);
                                return volume.steering().attachments.get();
                            })
                            .get();
            assertEquals(1, left);
            assertArrayEquals(new byte[3], stays.get(0, 3));
            assertEquals(1, volume.steering().requests.get());
            stays.close();
        }
    }

    /** More than the server's kernel takes unread, less than the client's holds. */
    private static final int CONGESTING_WRITES = 6;

    private static void congest(RawClient client) throws IOException {
        client.socket.setSendBufferSize(4 * MIB);
        for (int i = 0; i < CONGESTING_WRITES; i++) {
            client.write(0, i, 0, new byte[48 << 10]);
        }
    }

    @Test
    void aCloseBehindAFullSocketIsFoundAfterASleep() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            try (var _ = new Sleep(volume.loop())) {
                congest(client);
                client.close();
            }

            Await.until(() -> volume.steering().attachments.get() == 0);
            assertEquals(0, volume.steering().requests.get());
        }
    }

    @Test
    void aCloseBehindAFullSocketIsFoundAtARollCall() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            volume.loop()
                    .submit(() -> {
                        congest(client);
                        client.close();
                        volume.attached().forEach(MemoryVolume::callRoll);
                        return true;
                    })
                    .get();

            Await.until(() -> volume.steering().attachments.get() == 0);
            assertEquals(0, volume.steering().requests.get());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatOnlyFilledItsSocketGetsWholeReplies(Dialect dialect) throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            try (RawClient client = RawClient.attach(server.address(), "vol", dialect)) {
                try (var _ = new Sleep(volume.loop())) {
                    congest(client);
                }

                for (int i = 0; i < CONGESTING_WRITES; i++) {
                    assertEquals(i, client.chunk(0).cookie());
                }
                assertArrayEquals(new byte[3], client.get(0, 3));
            }
        }
    }

    /** One request at a time. */
    private static NbdLimits one() {
        return new NbdLimits(
                8,
                8,
                Duration.ofSeconds(9),
                16,
                8192,
                new InFlightLimits(1, 32L * MIB, 32L * MIB, 0, 0, Duration.ofSeconds(9)),
                Duration.ofSeconds(9));
    }

    /**
     * This is how libnbd disconnects: it sends all requests and DISC, half-closes, and then reads.
     */
    @Test
    void anOrderlyDisconnectCompletesParkedRequests() throws Exception {
        try (TestServer server = TestServer.limited(scratch, one())) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
            volume.steering().replies = held::add;
            CountDownLatch left = new CountDownLatch(1);
            volume.steering().onDetach = left::countDown;
            try (RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE)) {
                for (int i = 0; i < 3; i++) {
                    client.write(0, i, 0, OLD);
                }
                client.request(0, Command.DISC, 3, 0, 0);
                client.socket.shutdownOutput();
                assertFalse(left.await(300, TimeUnit.MILLISECONDS), "not before its answers");
                for (int i = 0; i < 3; i++) {
                    volume.loop().execute(held.take());
                    assertEquals(i, client.chunk(0).cookie());
                }
                assertEquals(-1, client.in.read());
            }
        }
    }

    /** It is told, by a reset, that not everything was executed. */
    @Test
    void parkedRequestsAreDroppedWhenAClientReattaches() throws Exception {
        try (TestServer server = TestServer.limited(scratch, one())) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
            volume.steering().replies = held::add;
            try (RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE)) {
                client.write(0, 1, 0, OLD);
                client.write(0, 2, 0, OLD);
                client.request(0, Command.DISC, 3, 0, 0);
                client.socket.shutdownOutput();
                Runnable written = held.take();
                volume.loop().submit(() -> volume.attached().forEach(MemoryVolume::callRoll)).get();
                assertEquals(0, volume.steering().attachments.get());
                volume.loop().execute(written);
                assertThrows(SocketException.class, client.in::read);
                assertEquals(1, volume.steering().requests.get());
            }
        }
    }

    @Test
    void aClientThatLeftInOrderWhileTheServerSleptSeesAnOrderlyEnd() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            try (RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE)) {
                assertEquals(0, client.put(0, 0, OLD));
                try (var _ = new Sleep(volume.loop())) {
                    client.request(0, Command.DISC, 2, 0, 0);
                    client.socket.shutdownOutput();
                }
                assertEquals(-1, client.in.read());
            }
            assertEquals(0, server.metrics.meter("nbd.connections.dropped").getCount());
        }
    }

    @Test
    void soDoesOneThatARollCallFinds() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            try (RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE)) {
                int left =
                        volume.loop()
                                .submit(() -> {
                                    client.request(0, Command.DISC, 2, 0, 0);
                                    client.socket.shutdownOutput();
                                    volume.attached().forEach(MemoryVolume::callRoll);
                                    return volume.steering().attachments.get();
                                })
                                .get();
                assertEquals(0, left);
                assertEquals(-1, client.in.read());
            }
        }
    }

    @Test
    void aClientThatLeavesInOrderWhileTheServerSleepsHasItsLastWritesExecuted() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            try (RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE)) {
                try (var _ = new Sleep(volume.loop())) {
                    client.write(0, 1, 0, OLD);
                    client.request(0, Command.DISC, 2, 0, 0);
                    client.socket.shutdownOutput();
                }
                assertEquals(1, client.chunk(0).cookie());
                assertEquals(-1, client.in.read());
                assertEquals(1, volume.steering().requests.get());
            }
        }
    }

    @Test
    void norIsAParkedWrite() throws Exception {
        try (TestServer server = TestServer.limited(scratch, one())) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
            volume.steering().replies = held::add;
            RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            client.request(0, Command.FLUSH, 1, 0, 0);
            Runnable flushed = held.take();
            client.write(0, 2, 0, OLD);
            try (var _ = new Sleep(volume.loop())) {
                client.close();
                volume.loop().execute(flushed); // the first thing that the loop finds to do
            }
            Await.until(() -> volume.steering().attachments.get() == 0);
            assertEquals(1, volume.steering().requests.get());
        }
    }

    @Test
    void aClientThatWaitsIsServedAfterTheSleep() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            try (RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE)) {
                try (var _ = new Sleep(volume.loop())) {
                    client.write(0, 1, 0, OLD);
                }
                assertEquals(1, client.chunk(0).cookie());
                assertArrayEquals(OLD, client.get(0, OLD.length));
            }
        }
    }

    @Test
    void aClientThatLeavesInOrderHasItsLastWritesExecuted() throws Exception {
        try (TestServer server = TestServer.open(scratch)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", MIB);
            RawClient client = RawClient.attach(server.address(), "vol", Dialect.SIMPLE);
            client.write(0, 1, 0, OLD);
            client.request(0, Command.DISC, 2, 0, 0);
            client.socket.shutdownOutput();
            assertEquals(1, client.chunk(0).cookie());
            assertEquals(1, volume.steering().requests.get());
            client.close();
        }
    }

    @Test
    void aClientThatReadsNoRepliesIsNotTakenForDeparted() throws Exception {
        NbdLimits impatient =
                new NbdLimits(
                        8,
                        8,
                        Duration.ofSeconds(9),
                        16,
                        8192,
                        new InFlightLimits(64, 32L * MIB, 64L * MIB, 0, 0, Duration.ofSeconds(9)),
                        Duration.ofSeconds(1));
        try (TestServer server = TestServer.limited(scratch, impatient)) {
            MemoryDirectory.Entry volume = server.directory.add("vol", 64L * MIB);
            try (RawClient busy = RawClient.attach(server.address(), "vol", Dialect.SIMPLE, 8192)) {
                for (int i = 0; i < 8; i++) {
                    busy.request(0, Command.READ, i, 0, 4 * MIB);
                }
                CountDownLatch left = new CountDownLatch(1);
                volume.steering().onDetach = left::countDown;
                assertFalse(left.await(4, TimeUnit.SECONDS), "four times the bound");
                for (int i = 0; i < 8; i++) {
                    assertEquals(i, busy.chunk(4 * MIB).cookie());
                }
            }
        }
    }
}
