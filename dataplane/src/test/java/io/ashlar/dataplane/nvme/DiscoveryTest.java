package io.ashlar.dataplane.nvme;

import static io.ashlar.dataplane.nvme.HostPdus.entry;
import static io.ashlar.dataplane.nvme.HostPdus.log;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.Nqn;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.nvme.SubsystemDirectory.Port;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The addresses, generation counter and change events of the discovery log. */
final class DiscoveryTest {

    private static final long LOG_CHANGED = 0x70f002;

    @AutoClose private final NvmeTestServer server = new NvmeTestServer(HostSecrets.NONE);
    private final NvmeTestServer.Volume volume = server.add(1 << 20);

    private RawQueue connect() throws IOException {
        RawQueue queue = new RawQueue(server.address(), false);
        RawHost.enable(queue, Nqn.DISCOVERY, 0);
        return queue;
    }

    private static long generation(RawQueue queue) throws IOException {
        return queue.call(log(0x70, 0, 20)).data().getLong(0);
    }

    private static long nextEvent(RawQueue queue) throws IOException {
        return queue.call(entry(0x0c, 31, 0, 0)).result();
    }

    @Test
    void announcesTwiceThatAListedServerHasReturned() throws IOException {
        server.process = OptionalLong.empty();
        try (RawQueue queue = connect()) {
            for (long process : List.of(1L, 2L)) { // after an outage, and after a quick restart
                long before = generation(queue);
                queue.send(entry(0x0c, 31, 0, 0));
                assertEquals(0, queue.call(entry(0x18, 0, 0, 0)).id(), "no event yet");
                server.process = OptionalLong.of(process);
                assertEquals(LOG_CHANGED, queue.response().result());
                assertEquals(LOG_CHANGED, nextEvent(queue));
                assertTrue(generation(queue) > before);
            }
        }
    }

    @Test
    void allConnectionsOfAHostSeeOneGenerationCounter() throws IOException {
        long first;
        try (RawQueue one = connect();
                RawQueue other = connect()) {
            first = generation(one);
            assertEquals(first, generation(other));
        }
        server.add(1 << 20);
        try (RawQueue later = connect()) {
            assertTrue(generation(later) > first);
        }
    }

    @Test
    void oneCommandReadsALongLog() throws IOException {
        String last = "";
        for (int i = 1; i < 100; i++) {
            last = server.add(4096).nqn().toString();
        }
        try (RawQueue queue = connect()) {
            byte[] page = queue.call(log(0x70, 0, 101 << 10)).data().array();
            assertEquals(last, new String(page, (100 << 10) + 256, 256, US_ASCII).trim());
            assertEquals(0x4002, queue.call(log(0x70, 0, (4 << 20) + 4)).status());
        }
    }

    @Test
    void longRepliesShareABudgetUntilTheyAreSent() throws IOException {
        Semaphore budget = server.context.longReplyBytes();
        budget.acquireUninterruptibly(NvmeLimits.LONG_REPLY_BYTES - (100 << 10));
        try (RawQueue queue = connect()) {
            assertEquals(0x22, queue.call(log(0x70, 0, 101 << 10)).status());
            assertEquals(0, queue.call(log(0x70, 0, 100 << 10)).status());
            Await.until(() -> budget.availablePermits() == 100 << 10);
        }
    }

    @Test
    void aHostThatWasForgottenGetsAHigherGeneration() {
        DiscoveryGenerations generations = new DiscoveryGenerations(2, 100);
        List<Long> seen =
                List.of("a", "b", "a", "c", "a", "b").stream()
                        .map(host -> generations.of(host, List.of()))
                        .toList();
        assertEquals(List.of(101L, 102L, 101L, 103L, 101L, 104L), seen);
    }

    private Optional<String> listed(String address, boolean thisMachine, String host) {
        InetSocketAddress resolved = new InetSocketAddress(InetAddress.ofLiteral(address), 4420);
        return new Port(volume.nqn(), resolved, 0, thisMachine, OptionalLong.empty())
                .seenFrom(InetAddress.ofLiteral(host), InetAddress.ofLiteral("192.0.2.1"))
                .map(port -> port.address().getHostString() + ":" + port.address().getPort());
    }

    @Test
    void listsLoopbackOnlyToALocalHost() {
        for (String own : List.of("127.0.1.1", "127.0.0.1", "::1", "0.0.0.0")) {
            assertEquals(Optional.of("192.0.2.1:4420"), listed(own, true, "192.0.2.9"));
            assertEquals(Optional.empty(), listed(own, false, "192.0.2.9"));
        }
        assertEquals(Optional.of("127.0.1.1:4420"), listed("127.0.1.1", false, "127.0.0.1"));
        assertEquals(Optional.of("192.0.2.2:4420"), listed("192.0.2.2", true, "192.0.2.9"));
    }
}
