package io.ashlar.dataplane.nbd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.Dialogue;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.ashlar.dataplane.nbd.protocol.OptionReply;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks clients that send all their options, half-close, and then read the replies. */
@Timeout(60)
class HalfClosedHandshakeTest {

    private static final byte[] DATA = {1, 2, 3};

    @TempDir Path scratch;

    private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    @AutoClose private TestServer server;
    private MemoryDirectory.Entry volume;

    @BeforeEach
    void start() {
        serve(NbdLimits.standard());
    }

    private void serve(NbdLimits limits) {
        server = TestServer.limited(scratch, limits);
        volume = server.directory.add("vol", 1 << 20);
        server.directory.replies = answers::add;
    }

    /** Says this and no more, and is answered when the server knows that. */
    private RawClient client(byte[]... said) throws Exception {
        RawClient client = RawClient.connect(server.address());
        client.send(Dialogue.concat(new byte[] {0, 0, 0, 3}, Dialogue.concat(said)));
        client.socket.shutdownOutput();
        Runnable answer = answers.take();
        client.socket.setSoTimeout(300);
        assertThrows(SocketTimeoutException.class, client.in::read);
        client.socket.setSoTimeout(20_000);
        answer.run();
        return client;
    }

    /** Reads replies to the last; returns its kind. */
    private static int kind(RawClient client) throws IOException {
        int kind;
        do {
            client.in.readNBytes(12);
            kind = client.in.readInt();
            client.in.readNBytes(client.in.readInt());
        } while (kind != OptionReply.ACK && kind > 0);
        return kind;
    }

    @Test
    void getTheListTheyAskedFor() throws Exception {
        byte[] list = Dialogue.optionBytes(OptionCode.LIST, new byte[0]);
        byte[] unknown = Dialogue.optionBytes(99, new byte[0]);
        try (RawClient client = client(list, unknown)) {
            assertEquals(OptionReply.ACK, kind(client));
            assertEquals(OptionReply.ERR_UNSUP, kind(client));
            assertEquals(-1, client.in.read());
        }
    }

    @Test
    void haveTheirRequestsExecutedIfTheyDisconnect() throws Exception {
        byte[] go = Dialogue.optionBytes(OptionCode.GO, Dialogue.export("vol"));
        int write = Command.WRITE.number();
        byte[] header = RawClient.header(Dialect.SIMPLE, 0, write, 7, 0, DATA.length);
        byte[] end = RawClient.header(Dialect.SIMPLE, 0, Command.DISC.number(), 8, 0, 0);
        try (RawClient client = client(go, header, DATA, end)) {
            assertEquals(OptionReply.ACK, kind(client));
            assertEquals(7, client.chunk(0).cookie());
            assertEquals(-1, client.in.read());
        }
        assertArrayEquals(DATA, volume.disk().read(0, DATA.length));
    }

    /** They may be gone, and others like them come while the server cannot answer. */
    @Test
    void areNotKeptForEver() throws Exception {
        server.close();
        serve(LimitsTest.limits(4, 4, Duration.ofSeconds(2), Duration.ofSeconds(9)));
        try (RawClient client = RawClient.connect(server.address())) {
            client.send(new byte[] {0, 0, 0, 3});
            client.send(Dialogue.optionBytes(OptionCode.GO, Dialogue.export("vol")));
            Runnable answer = answers.take();
            client.socket.shutdownOutput();
            assertEquals(-1, client.in.read());
            answer.run();
        }
        Await.until(() -> volume.steering().attachments.get() == 0);
    }

    @Test
    void hearThatTheyAreAttachedAndAreLetGo() throws Exception {
        byte[] go = Dialogue.optionBytes(OptionCode.GO, Dialogue.export("vol"));
        try (RawClient client = client(go)) {
            assertEquals(OptionReply.ACK, kind(client));
            assertEquals(-1, client.in.read());
        }
        Await.until(() -> volume.steering().attachments.get() == 0);
    }
}
