package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.nbd.protocol.Handshake;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.ops.source.SourceSamples;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the source of a live import against servers with few features, and servers that lie. */
class NbdImageTest {
    private static final int SIZE = 5 * Blocks.SIZE + 512;

    enum Behaviour {
        /** It has neither structured replies nor block status. */
        OLD,
        /** It also lacks NBD_OPT_GO. */
        WITHOUT_GO,
        /** It knows only NBD_OPT_EXPORT_NAME, and disconnects after any other option. */
        NOT_FIXED,
        STRUCTURED,
        OMITS_DATA,
        FAILS_READS,
        SHUTS_DOWN
    }

    /** Serves one connection to an image of ones, whose block status has runs of any length. */
    private static NbdImage open(Behaviour behaviour, int... status) throws IOException {
        return open("nbd", behaviour, status);
    }

    private static NbdImage open(String scheme, Behaviour behaviour, int... status)
            throws IOException {
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(() -> {
            try (listener;
                    Socket socket = listener.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                negotiate(behaviour, in, out);
                while (true) {
                    answer(behaviour, status, in, out);
                }
            } catch (IOException _) {
                // The client has left.
            }
        });
        return NbdImage.open(NbdAddress.parse(scheme + "://127.0.0.1:" + listener.getLocalPort()));
    }

    private static void negotiate(Behaviour behaviour, DataInputStream in, DataOutputStream out)
            throws IOException {
        boolean fixed = behaviour != Behaviour.NOT_FIXED;
        out.write(
                ByteBuffer.wrap(Handshake.greeting())
                        .putShort(16, (short) (fixed ? 3 : 0))
                        .array());
        in.readInt();
        while (!fixed || behaviour == Behaviour.WITHOUT_GO) {
            in.readLong();
            int option = in.readInt();
            in.skipNBytes(in.readInt());
            if (option == 1) {
                out.write(ByteBuffer.allocate(fixed ? 10 : 134).putLong(SIZE).array());
                return;
            } else if (!fixed) {
                throw new IOException("unknown option");
            }
            reply(out, option, 0x80000001, new byte[0]);
        }
        for (int option = 0; option != 7; ) {
            in.readLong();
            option = in.readInt();
            in.skipNBytes(in.readInt());
            if (option == 7) {
                reply(
                        out,
                        option,
                        3,
                        ByteBuffer.allocate(12).putShort((short) 0).putLong(SIZE).array());
            } else if (option == 10) {
                reply(
                        out,
                        option,
                        4,
                        "\0\0\0\1base:allocation".getBytes(StandardCharsets.US_ASCII));
            }
            reply(
                    out,
                    option,
                    option != 7 && behaviour == Behaviour.OLD ? 0x80000001 : 1,
                    new byte[0]);
        }
    }

    private static void reply(DataOutputStream out, int option, int kind, byte[] data)
            throws IOException {
        out.write(
                ByteBuffer.allocate(20 + data.length)
                        .putLong(0x0003e889045565a9L)
                        .putInt(option)
                        .putInt(kind)
                        .putInt(data.length)
                        .put(data)
                        .array());
    }

    private static void answer(
            Behaviour behaviour, int[] status, DataInputStream in, DataOutputStream out)
            throws IOException {
        int type = (short) in.readLong();
        long cookie = in.readLong();
        long offset = in.readLong();
        int length = in.readInt();
        byte[] ones = new byte[behaviour == Behaviour.OMITS_DATA ? length / 2 : length];
        Arrays.fill(ones, (byte) 1);
        int error =
                behaviour == Behaviour.FAILS_READS
                        ? 5
                        : behaviour == Behaviour.SHUTS_DOWN ? 108 : 0;
        if (error != 0 || behaviour.compareTo(Behaviour.STRUCTURED) < 0) {
            out.write(
                    ByteBuffer.allocate(16)
                            .putInt(0x67446698)
                            .putInt(error)
                            .putLong(cookie)
                            .array());
            out.write(ones, 0, error == 0 ? length : 0);
            return;
        }
        ByteBuffer body =
                type == 7
                        ? ByteBuffer.allocate(4 + 4 * status.length).putInt(1)
                        : ByteBuffer.allocate(8 + ones.length).putLong(offset).put(ones);
        IntStream.of(type == 7 ? status : new int[0]).forEach(body::putInt);
        out.write(
                ByteBuffer.allocate(20)
                        .putInt(0x668e33ef)
                        .putShort((short) 1)
                        .putShort((short) (type == 7 ? 5 : 1))
                        .putLong(cookie)
                        .putInt(body.capacity())
                        .array());
        out.write(body.array());
    }

    @ParameterizedTest
    @EnumSource(names = {"OLD", "WITHOUT_GO", "NOT_FIXED", "STRUCTURED"})
    void readsEndWithZerosBeyondTheImage(Behaviour behaviour) throws IOException {
        byte[] expected = new byte[3 * Blocks.SIZE];
        Arrays.fill(expected, 0, Blocks.SIZE + 512, (byte) 1);
        try (NbdImage image = open(behaviour, SIZE, 0)) {
            assertEquals(Payload.of(expected), image.readInOrder(4, 3));
            assertEquals(List.of(6L * Blocks.SIZE), image.dataBytes(1 << 20));
            assertEquals(BlockRuns.of(PageImage.HOLE, 9), image.status(6, 9));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WITHOUT_GO", "NOT_FIXED"})
    void anAddressWithTlsIsNeverOpenedInPlainText(Behaviour behaviour) {
        assertThrows(StorageException.class, () -> open("nbds", behaviour));
    }

    @Test
    void aBlockIsAHoleOnlyIfAllOfItReadsAsZeros() throws IOException {
        int unallocated = 1; // it may have the data of a backing file
        int zero = 2;
        try (NbdImage image =
                open(
                        Behaviour.STRUCTURED,
                        4096 + 512,
                        zero,
                        512,
                        0,
                        3072 + 4096,
                        zero,
                        4096,
                        unallocated,
                        1 << 20,
                        zero)) {
            assertEquals("[0, 1, 0, 1, 0, 0]", Arrays.toString(image.status(0, 6).toKinds()));
        }
        try (NbdImage image = open(Behaviour.STRUCTURED, 512, zero)) {
            assertEquals(BlockRuns.of(PageImage.DATA, 1), image.status(0, 6));
        }
    }

    @ParameterizedTest
    @CsvSource({"OMITS_DATA, UNAVAILABLE", "SHUTS_DOWN, UNAVAILABLE", "FAILS_READS, CORRUPT"})
    void aReplyWithoutAllDataIsAFailure(Behaviour behaviour, ErrorCode code) throws IOException {
        try (NbdImage image = open(behaviour)) {
            assertEquals(code, assertThrows(StorageException.class, () -> image.read(0, 1)).code());
        }
    }

    @Test
    void aSourceWithAnotherSizeOrContentIsRefused() throws IOException {
        UUID salt = new UUID(1, 2);
        try (NbdImage image = open(Behaviour.OLD)) {
            List<SourceProgress.Sample> samples = SourceSamples.take(image, salt);
            SourceSamples.check(image, SIZE, samples, salt);
            assertThrows(
                    StorageException.class,
                    () -> SourceSamples.check(image, SIZE + 512, samples, salt));
            List<SourceProgress.Sample> other =
                    List.of(SourceSamples.of(2, Payload.zeros(1), salt));
            assertTrue(
                    String.valueOf(
                                    assertThrows(
                                                    StorageException.class,
                                                    () ->
                                                            SourceSamples.check(
                                                                    image, SIZE, other, salt))
                                            .getMessage())
                            .contains("offset 8192"));
        }
    }

    @Test
    void anUnreadableSampleDoesNotCountAsAChange() throws IOException {
        UUID salt = new UUID(1, 2);
        try (NbdImage image = open(Behaviour.FAILS_READS)) {
            assertDoesNotThrow(() ->
                    SourceSamples.check(
                            image,
                            SIZE,
                            List.of(SourceSamples.of(2, Payload.zeros(1), salt)),
                            salt));
        }
    }

    @Test
    void anUnresolvedHostIsAnOrdinaryFailure() {
        try (ChannelWire wire =
                new ChannelWire(InetSocketAddress.createUnresolved("unknown.invalid", 1))) {
            assertEquals(
                    ErrorCode.UNAVAILABLE,
                    assertThrows(StorageException.class, wire::connect).code());
        }
    }

    @Test
    void addressesFollowTheUriFormat() {
        assertEquals(
                new NbdAddress(
                        Optional.of(HostPort.parse("[::1]:10809")),
                        Optional.empty(),
                        "a b/c",
                        true,
                        Optional.of(Path.of("/etc/a+b"))),
                NbdAddress.parse(" NBDS://[::1]/a%20b/c?tls-certificates=/etc/a+b\r\n"));
        assertEquals(
                new NbdAddress(
                        Optional.empty(),
                        Optional.of(Path.of("/run/x y")),
                        "",
                        false,
                        Optional.empty()),
                NbdAddress.parse("nbd+unix:///?socket=/run/x%20y"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "disk.qcow2",
                "http://host/",
                "nbd:host",
                "nbd:///x",
                "nbd://user@host/",
                "nbd://host:99999/",
                "nbd://a b/",
                "nbd+unix:///x",
                "nbd+unix:///?socket=relative",
                "nbd://host/?tls-certificates=/d",
                "nbds://host/?tls-verify-peer=0"
            })
    void otherTextIsRefused(String text) {
        assertEquals(
                ErrorCode.INVALID,
                assertThrows(StorageException.class, () -> NbdAddress.parse(text)).code());
    }
}
