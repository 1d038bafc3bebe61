package io.ashlar.dataplane.nvme;

import static io.ashlar.dataplane.nvme.HostPdus.HOST;
import static io.ashlar.dataplane.nvme.HostPdus.READ;
import static io.ashlar.dataplane.nvme.HostPdus.connect;
import static io.ashlar.dataplane.nvme.HostPdus.connectData;
import static io.ashlar.dataplane.nvme.HostPdus.entry;
import static io.ashlar.dataplane.nvme.HostPdus.io;
import static io.ashlar.dataplane.nvme.HostPdus.log;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.nbd.NbdLimits;
import io.ashlar.dataplane.nvme.auth.Credentials;
import io.ashlar.dataplane.nvme.auth.HostKeys;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Connect, discovery and the end of a controller, over real sockets. */
final class ConnectTest {

    private static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";
    private static final int INVALID_PARAMETERS = 0x4182;
    private static final int BUSY = 0x181;

    @AutoClose private final NvmeTestServer server = new NvmeTestServer(HostSecrets.NONE);
    private final NvmeTestServer.Volume volume = server.add(1 << 20);
    private final String nqn = volume.nqn().toString();

    private int refusal(ByteBuffer command, byte[] data) throws IOException {
        try (RawQueue queue = new RawQueue(server.address(), false)) {
            int status = queue.call(command, data).status();
            queue.assertClosed();
            return status;
        }
    }

    private static String text(ByteBuffer data, int at, int length) {
        return new String(HostPdus.bytes(data), at, length, StandardCharsets.US_ASCII).trim();
    }

    @Test
    void describesTheControllerAndItsNamespace() throws IOException {
        try (RawHost first = new RawHost(server, volume, false);
                RawHost second = new RawHost(server, volume, false)) {
            ByteBuffer controller = first.identify(1);
            assertEquals(nqn, text(controller, 768, 256));
            assertEquals(first.controllerId, controller.getShort(78));
            assertEquals(NvmeTestServer.SLOT, (first.controllerId - 1) / 128);
            assertNotEquals(first.controllerId, second.controllerId);
            assertEquals(1, controller.get(525) & 1, "a volatile write cache");
            assertEquals(0, controller.get(259), "one event request");

            assertEquals(2048, first.identify(0).getLong(0));
            assertEquals(9, first.identify(0).get(130));
            ByteBuffer identifiers = first.identify(3).order(ByteOrder.BIG_ENDIAN);
            assertEquals(
                    volume.nqn().namespaceUuid(),
                    new UUID(identifiers.getLong(24), identifiers.getLong(32)));
            assertEquals(1, first.anaState());
        }
    }

    @Test
    void listsItsCommandsAndWhichOfThemChangeBlocks() throws IOException {
        ByteBuffer expected = HostPdus.buffer(4096);
        for (int admin : new int[] {0x02, 0x06, 0x08, 0x09, 0x0a, 0x0c, 0x18}) {
            expected.putInt(4 * admin, 1);
        }
        for (int unchanging : new int[] {0x00, 0x02}) {
            expected.putInt(1024 + 4 * unchanging, 1);
        }
        for (int changing : new int[] {0x01, 0x08, 0x09}) {
            expected.putInt(1024 + 4 * changing, 3);
        }
        try (RawHost host = new RawHost(server, volume, false)) {
            assertEquals(0x06, host.identify(1).get(261), "the log page attributes");
            assertEquals(expected, host.admin.call(log(0x05, 0, 4096)).data());
        }
    }

    @Test
    void refusesForGoodOnlyWhatWillNotChange() throws IOException {
        assertEquals(0x4184, refusal(connect(0, 32, 0), connectData(nqn, "nqn.other", 0xffff)));
        assertEquals(
                INVALID_PARAMETERS,
                refusal(connect(0, 32, 0), connectData(nqn + "7", HOST, 0xffff)));
        assertEquals(
                INVALID_PARAMETERS,
                refusal(connect(0, 32, 0), connectData(nqn, "nqn.a\nb", 0xffff)));
        assertEquals(INVALID_PARAMETERS, refusal(connect(9, 32, 0), connectData(nqn, HOST, 1)));
        assertEquals(
                INVALID_PARAMETERS, refusal(connect(0, 129, 0), connectData(nqn, HOST, 0xffff)));
        assertEquals(0x400c, refusal(io(READ, 1, 0, 1), new byte[0]));

        assertEquals(BUSY, refusal(connect(1, 32, 0), connectData(nqn, HOST, 1)));
        server.failure = Optional.of(ErrorCode.UNAVAILABLE);
        assertEquals(BUSY, refusal(connect(0, 32, 0), connectData(nqn, HOST, 0xffff)));
        assertEquals(0, volume.steering().attachments.get());
    }

    @Test
    void anIoQueueJoinsOnlyAFreeControllerOfItsOwnHost() throws IOException {
        try (RawQueue admin = new RawQueue(server.address(), false);
                RawHost complete = new RawHost(server, volume, false)) {
            int id = RawHost.enable(admin, nqn, 0);
            byte[] otherHostId = connectData(nqn, HOST, id);
            otherHostId[3] = 1;

            assertEquals(BUSY, refusal(connect(1, 32, 0), otherHostId));
            assertEquals(BUSY, refusal(connect(1, 32, 0), connectData(nqn, "nqn.other", id)));
            assertEquals(
                    BUSY,
                    refusal(connect(1, 32, 0), connectData(nqn, HOST, complete.controllerId)));
            assertEquals(0, complete.io.call(io(READ, 1, 0, 1)).status());
        }
    }

    @Test
    void aShutdownAfterTheIoQueueHasClosedCompletes() throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            host.io.close();

            RawHost.configure(host.admin, 0x46_4001);
            assertEquals(0, volume.steering().attachments.get());
            assertEquals(8, RawHost.status(host.admin) & 0xc);
        }
    }

    @Test
    void theIoQueueEndsWithTheAdminQueue() throws IOException {
        try (RawHost host = new RawHost(server, volume, false)) {
            host.admin.close();
            host.io.assertClosed();
            Await.until(() -> volume.steering().attachments.get() == 0);
        }
    }

    @Test
    void aSilentHostLosesItsControllerAfterTheKeepAliveTimeout() throws IOException {
        try (RawQueue admin = new RawQueue(server.address(), false)) {
            assertEquals(
                    0, admin.call(connect(0, 32, 100), connectData(nqn, HOST, 0xffff)).status());
            admin.assertClosed();
            Await.until(() -> volume.steering().attachments.get() == 0);
        }
    }

    private static NvmeTestServer withOneHandshake() {
        Duration never = Duration.ofHours(1);
        NvmeLimits limits = new NvmeLimits(8, 1, never, never, never, never, never);
        return new NvmeTestServer(HostSecrets.NONE, limits, NbdLimits.standard().inFlight());
    }

    @Test
    void aHostThatNeverConnectsIsEvictedByLaterOnes() throws IOException {
        try (NvmeTestServer small = withOneHandshake();
                RawQueue idle = new RawQueue(small.address(), false);
                RawHost host = new RawHost(small, small.add(1 << 20), false)) {
            idle.assertClosed();
            assertEquals(0, host.io.call(io(READ, 1, 0, 1)).status());
        }
    }

    @Test
    void anIdleDiscoveryControllerIsEvictedByLaterOnes() throws IOException {
        try (NvmeTestServer small = withOneHandshake();
                RawQueue idle = new RawQueue(small.address(), false)) {
            RawHost.enable(idle, DISCOVERY, -1);
            try (RawQueue later = new RawQueue(small.address(), false)) {
                RawHost.enable(later, DISCOVERY, 0);
                idle.assertClosed();
            }
        }
    }

    @Test
    void connectionsThatDoNotAuthenticateCannotUseUpTheControllerIds() throws IOException {
        List<RawQueue> silent = new ArrayList<>();
        MemoryKeys keys = new MemoryKeys();
        keys.set(
                new HostKeys(
                        List.of(),
                        List.of(Credentials.parse(Credentials.generateSecret(), Optional.empty())),
                        /* required= */ true));
        try (NvmeTestServer guarded = new NvmeTestServer(HostSecrets.NONE.with(keys))) {
            byte[] data = connectData(guarded.add(1 << 20).nqn().toString(), HOST, 0xffff);
            for (int i = 0; i <= Controllers.PER_SERVER; i++) {
                silent.add(new RawQueue(guarded.address(), false));
                assertEquals(0, silent.getLast().call(connect(0, 32, 0), data).status());
            }
            silent.getFirst().assertClosed();
            assertEquals(0x4191, silent.getLast().call(entry(0x18, 0, 0, 0)).status());
        } finally {
            for (RawQueue queue : silent) {
                queue.close();
            }
        }
    }

    @Test
    void discoveryListsAndAnnouncesPublications() throws IOException {
        try (RawQueue discovery = new RawQueue(server.address(), false)) {
            RawHost.enable(discovery, DISCOVERY, 0);
            ByteBuffer header = discovery.call(log(0x70, 0, 20)).data();
            ByteBuffer entry = discovery.call(log(0x70, 1024, 1024)).data();
            assertEquals(1, header.getLong(8));
            assertEquals(nqn, text(entry, 256, 256));
            assertEquals(server.address().getAddress().getHostAddress(), text(entry, 512, 256));
            assertEquals(Integer.toString(server.address().getPort()), text(entry, 32, 32));

            server.add(1 << 20);
            assertEquals(0x70f002, discovery.call(entry(0x0c, 31, 0, 0)).result());
            ByteBuffer later = discovery.call(log(0x70, 0, 20)).data();
            assertEquals(2, later.getLong(8));
            assertTrue(later.getLong(0) > header.getLong(0), "the generation");
        }
    }
}
