package io.ashlar.dataplane.nvme.protocol;

import static io.ashlar.dataplane.nvme.HostPdus.DATASET_MANAGEMENT;
import static io.ashlar.dataplane.nvme.HostPdus.HOST;
import static io.ashlar.dataplane.nvme.HostPdus.READ;
import static io.ashlar.dataplane.nvme.HostPdus.WRITE;
import static io.ashlar.dataplane.nvme.HostPdus.WRITE_ZEROES;
import static io.ashlar.dataplane.nvme.HostPdus.connect;
import static io.ashlar.dataplane.nvme.HostPdus.connectData;
import static io.ashlar.dataplane.nvme.HostPdus.entry;
import static io.ashlar.dataplane.nvme.HostPdus.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.fuzz.Coverage;
import io.ashlar.dataplane.fuzz.FuzzTarget;
import io.ashlar.dataplane.nvme.HostPdus;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Feeds bytes to the PDU parser, and its commands to the Connect, admin and I/O parsers. The result
 * must not depend on how the bytes are split, every reply must be well-formed, and no accepted
 * request may exceed the advertised limits. The first byte selects the size of the pieces.
 */
public final class PduFuzz implements FuzzTarget {

    private static final NamespaceInfo NAMESPACE =
            new NamespaceInfo(
                    PublicationNqn.of(
                            new SubsystemNqn(
                                    new ClusterId(new UUID(1, 2)),
                                    new VolumeId(1),
                                    Optional.empty())),
                    new UUID(3, 4),
                    1 << 20,
                    512,
                    false);

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (HostPdus host : List.of(new HostPdus(false), new HostPdus(true))) {
            seeds.add(
                    seed(
                            host,
                            host.capsule(connect(0, 32, 0), connectData("nqn.a", HOST, 0xffff))));
            seeds.add(
                    seed(
                            host,
                            host.capsule(HostPdus.fabrics(0, 0).putInt(44, 0x14).putInt(48, 1)),
                            host.capsule(HostPdus.fabrics(4, 0).putInt(44, 0x1c)),
                            host.capsule(entry(0x06, 1, 1, 4096).putInt(40, 1)),
                            host.capsule(entry(0x09, 2, 0, 0).putInt(40, 0x0b).putInt(44, -1)),
                            host.capsule(HostPdus.log(0x0c, 0, 52)),
                            host.capsule(entry(0x0c, 3, 0, 0))));
            seeds.add(
                    seed(
                            host,
                            host.capsule(io(READ, 1, 0, 1)),
                            host.capsule(io(WRITE_ZEROES, 2, 0, 1)),
                            host.capsule(
                                    entry(DATASET_MANAGEMENT, 3, 1, 0).putInt(44, 4), new byte[16]),
                            host.capsule(io(WRITE, 4, 0, 1)),
                            host.data(4, 1, 0, new byte[500], false),
                            host.data(4, 1, 500, new byte[12], true)));
        }
        return seeds;
    }

    private static byte[] seed(HostPdus host, byte[]... pdus) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(7);
        bytes.writeBytes(host.initialize());
        Arrays.stream(pdus).forEach(bytes::writeBytes);
        return bytes.toByteArray();
    }

    @Override
    public void run(byte[] input, Coverage coverage) {
        if (input.length > 1) {
            List<String> whole = new Target().feed(input, input.length);
            assertEquals(whole, new Target().feed(input, 1 + (input[0] & 0xff)));
            whole.forEach(coverage::at);
        }
    }

    /** The pure parts of one connection, which records what they make of its input. */
    private static final class Target implements AdminCommands.Subsystem {

        private final List<String> trace = new ArrayList<>();
        private final PduReader reader = new PduReader();
        private final AdminCommands admin = new AdminCommands(this, this::complete, Duration.ZERO);
        private final ControllerLogs logs = new ControllerLogs(admin.events());
        private final IoCommands io = new IoCommands(NAMESPACE);
        private PduWriter writer = new PduWriter(Framing.INITIAL);

        List<String> feed(byte[] input, int pieceBytes) {
            for (int at = 1; at < input.length; at += pieceBytes) {
                ByteBuf piece =
                        Unpooled.wrappedBuffer(input, at, Math.min(pieceBytes, input.length - at));
                while (piece.isReadable()) {
                    reader.next(piece).ifPresent(this::handle);
                }
            }
            return trace;
        }

        private void handle(Pdu pdu) {
            switch (pdu) {
                case Pdu.Initialize(Framing framing) -> writer = new PduWriter(framing);
                case Pdu.Transferred(int _, boolean intact) -> trace.add("transferred " + intact);
                case Pdu.Terminate _ -> trace.add("terminate");
                case Violation violation -> {
                    assertTrue(violation.terminationRequest().length <= 152);
                    trace.add(violation.message());
                }
                case Command command -> {
                    assertTrue(command.data().length <= Capabilities.IN_CAPSULE_BYTES);
                    trace.add("connect " + Connect.refusal(command).map(Completion::status));
                    admin.execute(command);
                    check(command, io.parse(command));
                }
            }
        }

        private void check(Command command, IoRequest request) {
            trace.add(request.getClass().getSimpleName());
            switch (request) {
                case IoRequest.Read(IoRequest.Range range) ->
                        check(range, Capabilities.TRANSFER_BYTES);
                case IoRequest.Zero zero -> check(zero.range(), 512 << 16);
                case IoRequest.Write(IoRequest.Range range, boolean _) -> {
                    check(range, Capabilities.TRANSFER_BYTES);
                    if (command.data().length == 0) {
                        reader.expect(command.id(), new byte[(int) range.length()]);
                    } else {
                        assertEquals(range.length(), command.data().length);
                    }
                }
                case IoRequest.Deallocate deallocate -> {
                    if (command.data().length > 0) {
                        io.ranges(deallocate, command.data())
                                .forEach(range -> check(range, 512L << 32));
                    }
                }
                case IoRequest.Flush _ -> {}
                case IoRequest.Answered(Completion completion) ->
                        complete(command.id(), completion);
            }
        }

        private static void check(IoRequest.Range range, long maxBytes) {
            assertTrue(
                    range.offset() >= 0
                            && range.end() > range.offset()
                            && range.length() <= maxBytes);
        }

        private void complete(int commandId, Completion completion) {
            trace.add(completion.status().toString());
            assertTrue(completion.data().length <= Capabilities.LOG_BYTES);
            ByteBuf sent =
                    Unpooled.wrappedBuffer(
                            writer.completion(commandId, completion, 0, 0, true)
                                    .toArray(byte[][]::new));
            while (sent.isReadable()) {
                sent.skipBytes(
                        sent.getIntLE(sent.readerIndex() + 4)); // throws if a length is wrong
            }
        }

        @Override
        public int ioQueueCount() {
            return 1;
        }

        @Override
        public OptionalInt allocateIoQueues(int wanted) {
            return OptionalInt.of(1);
        }

        @Override
        public void enabled() {
            admin.ready();
        }

        @Override
        public void stopped() {
            trace.add("stopped");
        }

        @Override
        public Optional<byte[]> identify(int structure, long namespace) {
            return Identify.of(structure, namespace, 1, NAMESPACE);
        }

        @Override
        public void log(AdminCommands.LogRequest request, Consumer<Optional<byte[]>> reply) {
            reply.accept(logs.read(request));
        }
    }
}
