package io.ashlar.dataplane.nvme.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ashlar.common.psk.TlsKey;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.nvme.HostPdus;
import io.ashlar.dataplane.nvme.MemoryKeys;
import io.ashlar.dataplane.nvme.NvmeTestServer;
import io.ashlar.dataplane.nvme.RawQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Authenticates the queues of a controller over TCP. */
class AuthenticatedQueueTest {

    private static final String SECRET = ChapHost.secret(1, 32, 1);
    private static final String CONTROLLER_SECRET = ChapHost.secret(1, 32, 2);
    private static final int AUTHENTICATION_REQUIRED = 0x4191;
    private static final int ANY_CONTROLLER = 0xffff;

    private final Path file;
    private final SecretsFile secrets;
    @AutoClose private final NvmeTestServer server;
    private final String subsystem;
    private final ChapHost host;
    private final ChapHost stranger;

    AuthenticatedQueueTest(@TempDir Path folder) throws IOException {
        file = Files.createTempFile(folder, "secrets", ""); // readable only by its owner
        Files.writeString(file, String.join(" ", ChapHost.NQN, SECRET, CONTROLLER_SECRET));
        secrets = SecretsFile.open(file);
        server = new NvmeTestServer(HostSecrets.NONE.with(secrets));
        subsystem = server.add(1 << 20).nqn().toString();
        host = new ChapHost(subsystem, SECRET, CONTROLLER_SECRET);
        stranger = new ChapHost(subsystem, CONTROLLER_SECRET, "");
    }

    /** Connects a queue, which must be told to authenticate, and returns the controller's id. */
    private int connect(RawQueue queue, int queueId, int controller) throws IOException {
        RawQueue.Response response =
                queue.call(
                        HostPdus.connect(queueId, 32, 0),
                        HostPdus.connectData(subsystem, ChapHost.NQN, controller));
        assertEquals(0, response.status());
        assertEquals(2, response.result() >> 16);
        return (int) response.result() & 0xffff;
    }

    private static ByteBuffer command(int type, int bytes) {
        return HostPdus.fabrics(type, bytes).putInt(40, 0xe9_01_01_00).putInt(44, bytes);
    }

    private static void send(RawQueue queue, byte[] message) throws IOException {
        assertEquals(0, queue.call(command(5, message.length), message).status());
    }

    private static byte[] receive(RawQueue queue) throws IOException {
        return queue.call(command(6, 4096)).data().array();
    }

    /** Returns the controller's verdict. */
    private static byte[] prove(ChapHost who, RawQueue queue) throws IOException {
        send(queue, ChapHost.negotiate());
        send(queue, who.reply(receive(queue)));
        return receive(queue);
    }

    private void authenticate(RawQueue queue) throws IOException {
        assertTrue(host.accepts(prove(host, queue)));
        send(queue, ChapHost.success());
    }

    private void assertRefusesTheStranger(RawQueue queue) throws IOException {
        assertEquals((byte) 0xF1, prove(stranger, queue)[1]);
        queue.assertClosed();
    }

    private static int enable(RawQueue admin) throws IOException {
        return admin.call(HostPdus.fabrics(0, 0).putInt(44, 0x14).putInt(48, 0x46_0001)).status();
    }

    private static int read(RawQueue io) throws IOException {
        return io.call(HostPdus.io(HostPdus.READ, 1, 0, 1)).status();
    }

    @Test
    void asksForTheSecretOfTheFileInsideTlsToo() throws IOException {
        TlsKey key = TlsKey.generate();
        Files.writeString(file, Files.readString(file) + "\n" + ChapHost.NQN + " " + key.text());
        secrets.readAgain();
        try (NvmeTestServer both =
                        new NvmeTestServer(
                                new HostSecrets(List.of(secrets), false, TlsPolicy.OPTIONAL));
                RawQueue admin =
                        new RawQueue(
                                both.address(),
                                false,
                                Optional.of(key.derive(ChapHost.NQN, subsystem)));
                RawQueue plain = new RawQueue(both.address(), false)) {
            both.add(1 << 20);
            int controller = connect(admin, 0, ANY_CONTROLLER);
            assertEquals(AUTHENTICATION_REQUIRED, enable(admin));
            authenticate(admin);
            makeReady(admin);
            assertEquals(
                    0x181,
                    plain.call(
                                    HostPdus.connect(1, 32, 0),
                                    HostPdus.connectData(subsystem, ChapHost.NQN, controller))
                            .status());

            Files.writeString(file, "");
            secrets.readAgain();
            admin.assertClosed();
        }
    }

    @Test
    void aManagedSecretIsAnAlternativeToTlsUntilItIsRemoved() throws IOException {
        TlsKey key = TlsKey.generate();
        MemoryKeys keys = new MemoryKeys();
        keys.set(
                new HostKeys(
                        List.of(key),
                        List.of(Credentials.parse(SECRET, Optional.of(CONTROLLER_SECRET))),
                        /* required= */ true));
        try (NvmeTestServer both =
                        new NvmeTestServer(
                                new HostSecrets(List.of(keys), false, TlsPolicy.OPTIONAL));
                RawQueue tls =
                        new RawQueue(
                                both.address(),
                                false,
                                Optional.of(key.derive(ChapHost.NQN, subsystem)));
                RawQueue plain = new RawQueue(both.address(), false)) {
            both.add(1 << 20);
            tls.call(
                    HostPdus.connect(0, 32, 0),
                    HostPdus.connectData(subsystem, ChapHost.NQN, ANY_CONTROLLER));
            assertEquals(0, enable(tls));
            connect(plain, 0, ANY_CONTROLLER);
            authenticate(plain);
            makeReady(plain);

            keys.set(key);
            plain.assertClosed();
        }
    }

    @Test
    void eachQueueServesOnlyAfterItsOwnAuthentication() throws IOException {
        try (RawQueue admin = new RawQueue(server.address(), true);
                RawQueue intruder = new RawQueue(server.address(), false);
                RawQueue io = new RawQueue(server.address(), true)) {
            int controller = connect(admin, 0, ANY_CONTROLLER);
            assertEquals(AUTHENTICATION_REQUIRED, enable(admin));
            authenticate(admin);
            makeReady(admin);

            connect(intruder, 1, controller);
            assertEquals(AUTHENTICATION_REQUIRED, read(intruder));
            assertRefusesTheStranger(intruder);

            connect(io, 1, controller);
            assertEquals(List.of(), server.connections());
            authenticate(io);
            assertEquals(0, read(io));
            assertTrue(server.connections().getFirst().authenticated());

            authenticate(admin);
            authenticate(io);
            assertEquals(0, read(io));
            assertRefusesTheStranger(admin);
        }
    }

    @Test
    void aServerThatHasLostAHostsLineLetsItTryAgain() throws IOException {
        Files.writeString(file, "");
        SecretsFile lacking = SecretsFile.open(file);
        try (NvmeTestServer strict =
                        new NvmeTestServer(new HostSecrets(List.of(lacking), true, TlsPolicy.OFF));
                RawQueue early = new RawQueue(strict.address(), false);
                RawQueue later = new RawQueue(strict.address(), false)) {
            assertEquals(subsystem, strict.add(1 << 20).nqn().toString());
            assertBusy(early, 0, ANY_CONTROLLER);

            Files.writeString(file, String.join(" ", ChapHost.NQN, SECRET, CONTROLLER_SECRET));
            lacking.readAgain();
            connect(later, 0, ANY_CONTROLLER);
            authenticate(later);
        }
    }

    @Test
    void aServerWithoutTheSecretRefusesAPublicationThatRequiresIt(@TempDir Path folder)
            throws IOException {
        HostSecrets stale =
                HostSecrets.NONE.with(SecretsFile.open(Files.createTempFile(folder, "empty", "")));
        for (HostSecrets weak : List.of(HostSecrets.NONE, stale)) {
            try (NvmeTestServer other = new NvmeTestServer(weak);
                    RawQueue before = new RawQueue(other.address(), false);
                    RawQueue after = new RawQueue(other.address(), false)) {
                assertEquals(subsystem, other.add(1 << 20).nqn().toString());
                byte[] names = HostPdus.connectData(subsystem, ChapHost.NQN, ANY_CONTROLLER);
                assertEquals(0, before.call(HostPdus.connect(0, 32, 0), names).status());
                makeReady(before);

                other.requireAuthentication();

                before.assertClosed();
                assertBusy(after, 0, ANY_CONTROLLER);
            }
        }
    }

    @Test
    void anAuthenticatedControllerStaysAndAdmitsNoQueueWithoutASecret() throws IOException {
        try (RawQueue admin = new RawQueue(server.address(), false);
                RawQueue io = new RawQueue(server.address(), false);
                RawQueue late = new RawQueue(server.address(), false)) {
            int controller = connect(admin, 0, ANY_CONTROLLER);
            authenticate(admin);
            makeReady(admin);
            admin.call(HostPdus.entry(0x09, 0, 0, 0).putInt(40, 7).putInt(44, 0x1_0001));
            connect(io, 1, controller);
            authenticate(io);

            server.requireAuthentication();
            Await.until(() -> read(io) == 0);

            Files.writeString(file, "");
            secrets.readAgain();
            assertBusy(late, 2, controller);
            assertEquals(0, read(io));
        }
    }

    @Test
    void aLaterQueueDoesNotMakeItsControllerAnAuthenticatedPath() throws IOException {
        String line = Files.readString(file);
        Files.writeString(file, "");
        secrets.readAgain();
        try (RawQueue admin = new RawQueue(server.address(), false);
                RawQueue io = new RawQueue(server.address(), false)) {
            byte[] names = HostPdus.connectData(subsystem, ChapHost.NQN, ANY_CONTROLLER);
            int controller = (int) admin.call(HostPdus.connect(0, 32, 0), names).result();
            makeReady(admin);

            Files.writeString(file, line);
            secrets.readAgain();
            connect(io, 1, controller);
            authenticate(io);
            assertEquals(0, read(io));

            assertFalse(server.connections().getFirst().authenticated());
        }
    }

    private static void makeReady(RawQueue admin) throws IOException {
        assertEquals(0, enable(admin));
        ByteBuffer status = HostPdus.fabrics(4, 0).putInt(44, 0x1c);
        Await.until(() -> (admin.call(status).result() & 1) != 0);
    }

    /** Controller Busy, without Do Not Retry. */
    private void assertBusy(RawQueue queue, int queueId, int controller) throws IOException {
        byte[] names = HostPdus.connectData(subsystem, ChapHost.NQN, controller);
        assertEquals(0x181, queue.call(HostPdus.connect(queueId, 32, 0), names).status());
        queue.assertClosed();
    }

    @Test
    void aWrongSecretEndsTheConnectionAfterTheFailureMessage() throws IOException {
        try (RawQueue admin = new RawQueue(server.address(), false)) {
            connect(admin, 0, ANY_CONTROLLER);
            assertRefusesTheStranger(admin);
        }
        Await.until(() -> server.deniedHosts.size() == 1);
    }

    @Test
    void anIoQueueSendsTheFailureOfAReauthentication() throws IOException {
        try (RawQueue admin = new RawQueue(server.address(), false);
                RawQueue io = new RawQueue(server.address(), false)) {
            int controller = connect(admin, 0, ANY_CONTROLLER);
            authenticate(admin);
            makeReady(admin);
            connect(io, 1, controller);
            authenticate(io);
            assertRefusesTheStranger(io);
        }
    }

    @Test
    void aFailedReauthenticationEndsAQueueWhoseHostNeverFetchesTheFailure() throws IOException {
        try (NvmeTestServer strict =
                        NvmeTestServer.withoutChallengeTime(HostSecrets.NONE.with(secrets));
                RawQueue admin = new RawQueue(strict.address(), false)) {
            assertEquals(subsystem, strict.add(1 << 20).nqn().toString());
            connect(admin, 0, ANY_CONTROLLER);
            authenticate(admin);
            send(admin, ChapHost.negotiate());
            send(admin, stranger.reply(receive(admin)));
            admin.assertClosed();
        }
    }

    @Test
    void logsAHostThatLeavesWithoutAnAttempt() throws IOException {
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender =
                new AppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        lines.add(event.getFormattedMessage());
                    }
                };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger("io.ashlar.dataplane.nvme.QueueSetup");
        log.setLevel(Level.WARN);
        log.addAppender(appender);
        try {
            try (RawQueue admin = new RawQueue(server.address(), false)) {
                connect(admin, 0, ANY_CONTROLLER);
            }
            String wanted = "NVMe host " + ChapHost.NQN + " failed to authenticate";
            Await.until(() -> lines.stream().anyMatch(line -> line.startsWith(wanted)));
        } finally {
            log.detachAppender(appender);
        }
    }
}
