package io.ashlar.dataplane.nvme;

import static io.ashlar.dataplane.nvme.HostPdus.DATASET_MANAGEMENT;
import static io.ashlar.dataplane.nvme.HostPdus.FLUSH;
import static io.ashlar.dataplane.nvme.HostPdus.READ;
import static io.ashlar.dataplane.nvme.HostPdus.WRITE;
import static io.ashlar.dataplane.nvme.HostPdus.WRITE_ZEROES;
import static io.ashlar.dataplane.nvme.HostPdus.entry;
import static io.ashlar.dataplane.nvme.HostPdus.io;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.front.InFlightLimits;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of an I/O queue, over real sockets. */
final class IoQueueTest {

    private static final int DNR = 0x4000;
    private static final int MIB = 1 << 20;

    @AutoClose private final NvmeTestServer server = new NvmeTestServer(HostSecrets.NONE);
    private final NvmeTestServer.Volume volume = server.add(8 * MIB);

    private static byte[] random(int length) {
        return TestValues.random(length, length);
    }

    /** Returns a target whose clients may hold 1 MiB together, and stall for the given time. */
    private static NvmeTestServer narrow(Duration stallTime) {
        return new NvmeTestServer(
                HostSecrets.NONE,
                NvmeTestServer.PATIENT,
                new InFlightLimits(1024, MIB, MIB, 0, 0, stallTime));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsWhatWasWrittenInTheCapsuleOrOnRequest(boolean digests) throws IOException {
        byte[] small = random(1024);
        byte[] large = random(MIB);
        try (RawHost host = new RawHost(server, volume, digests)) {
            assertEquals(0, host.io.call(io(WRITE, 1, 3, 2), small).status());
            host.io.send(io(WRITE, 2, 2048, 2048).put(51, (byte) 0x40));
            int tag = host.io.readyToTransfer(2);
            host.io.send(host.io.pdus.data(2, tag, 0, Arrays.copyOf(large, 4096), false));
            host.io.send(
                    host.io.pdus.data(2, tag, 4096, Arrays.copyOfRange(large, 4096, MIB), true));
            assertEquals(0, host.io.response().status());
            assertEquals(0, host.io.call(entry(FLUSH, 3, 1, 0)).status());

            assertArrayEquals(small, volume.disk().read(3 * 512, 1024));
            assertArrayEquals(large, host.io.call(io(READ, 4, 2048, 2048)).data().array());
            assertEquals(1, volume.steering().fuas.get());
            assertEquals(1, volume.steering().flushes.get());
        }
        Await.until(() ->
                volume.steering().attachments.get() == 0
                        && server.counter("nbd.payload.bytes") == 0);
    }

    @Test
    void zeroesAndDeallocatesExactlyTheirRanges() throws IOException {
        byte[] expected = random(8192);
        volume.disk().write(0, expected);
        byte[] ranges =
                HostPdus.buffer(4096)
                        .putInt(4, 2)
                        .putLong(8, 4)
                        .putInt(20, 1)
                        .putLong(24, 9)
                        .array();
        try (RawHost host = new RawHost(server, volume, false)) {
            assertEquals(0, host.io.call(io(WRITE_ZEROES, 1, 1, 1)).status());
            ByteBuffer deallocate = entry(DATASET_MANAGEMENT, 2, 1, 0).putInt(40, 1).putInt(44, 4);
            assertEquals(0, host.io.call(deallocate, ranges).status());
        }
        for (int block : new int[] {1, 4, 5, 9}) {
            Arrays.fill(expected, block * 512, (block + 1) * 512, (byte) 0);
        }
        assertArrayEquals(expected, volume.disk().read(0, 8192));
    }

    @ParameterizedTest
    @CsvSource({
        "NO_SPACE, 0x4081",
        "LOST_UNFLUSHED, 0x4280",
        "READ_ONLY, 0x4020",
        "FENCED, 0x300",
        "UNAVAILABLE, 0x300"
    })
    void onlyPathErrorsMayBeRepeated(ErrorCode code, int status) throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            volume.steering().failure.set(code);
            volume.steering().failing = true;
            assertEquals(status, host.io.call(entry(FLUSH, 1, 1, 0)).status());
        }
    }

    @Test
    void refusesInvalidCommandsAndContinues() throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            byte[] block = random(512);
            assertEquals(DNR | 0x80, host.io.call(io(READ, 1, 16383, 2)).status());
            assertEquals(DNR | 0x80, host.io.call(io(WRITE, 1, 1L << 55, 1), block).status());
            assertEquals(DNR | 0x80, host.io.call(io(WRITE_ZEROES, 1, -1, 2)).status());
            assertEquals(DNR | 0x02, host.io.call(io(READ, 1, 0, 2049)).status());
            assertEquals(DNR | 0x0f, host.io.call(io(WRITE, 1, 0, 2), block).status());
            assertEquals(DNR | 0x0b, host.io.call(io(WRITE, 1, 0, 1).putInt(4, 2), block).status());
            assertEquals(DNR | 0x01, host.io.call(entry(0x05, 1, 1, 0)).status());
            assertArrayEquals(new byte[512], host.io.call(io(READ, 1, 0, 1)).data().array());
        }
    }

    @Test
    void checksARangeAgainstTheSizeOfACurrentRoute() throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            volume.steering().replies =
                    reply -> {
                        volume.disk().resize(16 * MIB);
                        reply.run();
                    };
            assertEquals(0, host.io.call(io(WRITE, 1, 20_000, 1), random(512)).status());
        }
    }

    @Test
    void dataWithAWrongDigestIsNotWritten() throws IOException {
        try (RawHost host = new RawHost(server, volume, true)) {
            byte[] capsule = host.io.pdus.capsule(io(WRITE, 1, 0, 1), random(512));
            capsule[200] ^= 1;
            host.io.send(capsule);
            assertEquals(0x22, host.io.response().status());

            host.io.send(io(WRITE, 2, 0, 2));
            int tag = host.io.readyToTransfer(2);
            byte[] first = host.io.pdus.data(2, tag, 0, random(512), false);
            first[200] ^= 1;
            host.io.send(first);
            host.io.send(host.io.pdus.data(2, tag, 512, random(512), true));
            assertEquals(0x22, host.io.response().status());
            assertEquals(0, volume.steering().requests.get());
        }
    }

    @Test
    void aViolationEndsOnlyItsOwnController() throws IOException {
        try (RawHost faulty = new RawHost(server, volume, true);
                RawHost other = new RawHost(server, volume, true)) {
            byte[] capsule = faulty.io.pdus.capsule(io(READ, 1, 0, 1));
            capsule[20] ^= 1;
            faulty.io.send(capsule);

            ByteBuffer termination = faulty.io.pdu();
            assertEquals(3, termination.get(0));
            assertEquals(3, termination.getShort(8));
            faulty.io.assertClosed();
            Await.until(() -> volume.steering().attachments.get() == 1);
            assertEquals(0, other.io.call(io(READ, 1, 0, 1)).status());
        }
    }

    @Test
    void aHostMayNotOverfillItsQueue() throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            volume.steering().replies = _ -> {};
            for (int id = 0; id <= 128; id++) {
                host.io.send(io(READ, id, 0, 1));
            }
            assertEquals(2, host.io.pdu().getShort(8));
            assertEquals(128, volume.steering().requests.get());
        }
    }

    @Test
    void requestedDataIsReadBehindCommandsThatWaitForSpace() throws IOException {
        try (NvmeTestServer narrow = narrow(Duration.ofHours(1));
                RawHost host = new RawHost(narrow, narrow.add(8 * MIB), false)) {
            host.io.send(io(WRITE, 1, 0, 2048));
            int tag = host.io.readyToTransfer(1);
            host.io.send(host.io.pdus.capsule(io(WRITE, 2, 0, 1), random(512)));
            host.io.send(host.io.pdus.capsule(io(WRITE, 3, 1, 1), random(512)));
            host.io.send(host.io.pdus.data(1, tag, 0, random(MIB), true));

            for (int id = 1; id <= 3; id++) {
                RawQueue.Response response = host.io.response();
                assertEquals(List.of(id, 0), List.of(response.id(), response.status()));
            }
            Await.until(() -> narrow.counter("nbd.payload.bytes") == 0);
        }
    }

    @Test
    void waitingCommandsHoldBoundedData() throws IOException {
        try (NvmeTestServer narrow = narrow(Duration.ofHours(1));
                RawHost host = new RawHost(narrow, narrow.add(8 * MIB), false)) {
            host.io.send(io(WRITE, 0, 0, 2048));
            int tag = host.io.readyToTransfer(0);
            for (int id = 1; id <= 100; id++) {
                host.io.send(host.io.pdus.capsule(io(WRITE, id, 0, 32), random(16 << 10)));
            }
            host.io.send(host.io.pdus.data(0, tag, 0, random(MIB), true));

            for (int i = 0; i <= 100; i++) {
                RawQueue.Response response = host.io.response();
                assertEquals(
                        response.id() <= 65 ? 0 : 0x300, response.status(), "1 MiB and one more");
            }
        }
    }

    @Test
    void aHostThatWithholdsItsDataIsDroppedWhenAnotherNeedsTheSpace() throws IOException {
        try (NvmeTestServer narrow = narrow(Duration.ofMillis(40));
                RawHost stalled = new RawHost(narrow, narrow.add(8 * MIB), false);
                RawHost other = new RawHost(narrow, narrow.add(8 * MIB), false)) {
            stalled.io.send(io(WRITE, 1, 0, 2048));
            stalled.io.readyToTransfer(1);

            assertEquals(0, other.io.call(io(READ, 1, 0, 8)).status());
            stalled.io.assertClosed();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShutdownFlushesAndReportsAFailureAsFatal(boolean fails) throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            assertEquals(0, host.io.call(io(WRITE, 1, 3, 2), random(1024)).status());
            volume.steering().failing = fails;

            RawHost.configure(host.admin, 0x46_4001);

            Await.until(() -> (RawHost.status(host.admin) & 0xc) == 8);
            assertEquals(fails ? 2 : 0, RawHost.status(host.admin) & 2);
            assertEquals(1, volume.steering().flushes.get());
        }
    }
}
