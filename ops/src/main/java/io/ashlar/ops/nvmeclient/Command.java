package io.ashlar.ops.nvmeclient;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** A submission queue entry with its data, and the state of its one execution. */
final class Command {

    static final int ENTRY_BYTES = 64;
    static final int ALL_NAMESPACES = -1;

    private static final byte[] NO_DATA = new byte[0];
    private static final int FABRICS = 0x7f;
    private static final byte USES_SGL = 0x40;
    private static final int FORCE_UNIT_ACCESS = 1 << 30;

    /** The entry. The queue fills in the command identifier and the data pointer. */
    final ByteBuffer entry = Fields.of(new byte[ENTRY_BYTES]);

    final byte[] toController;
    final byte[] fromController;
    final CompletableFuture<Status> completion = new CompletableFuture<>();

    /** The bytes of data that have been sent or received. */
    int transferred;

    /** The first two words of the completion queue entry. */
    long result;

    private Command(int opcode, int namespace, byte[] toController, byte[] fromController) {
        this.toController = toController;
        this.fromController = fromController;
        entry.put(0, (byte) opcode).put(1, USES_SGL).putInt(4, namespace);
    }

    private static Command withoutData(int opcode, int namespace) {
        return new Command(opcode, namespace, NO_DATA, NO_DATA);
    }

    private Command word(int number, int value) {
        entry.putInt(4 * number, value);
        return this;
    }

    private Command blocks(long first, int count, int flags) {
        entry.putLong(40, first);
        return word(12, flags | (count - 1));
    }

    /** A Fabrics command has its type where other commands have the namespace. */
    static Command connect(
            HostOptions host, String subsystem, int controller, int queue, int entries) {
        ByteBuffer data = ByteBuffer.allocate(1024);
        data.putLong(host.id().getMostSignificantBits())
                .putLong(host.id().getLeastSignificantBits())
                .putShort(Short.reverseBytes((short) controller))
                .put(256, subsystem.getBytes(StandardCharsets.UTF_8))
                .put(512, host.nqn().getBytes(StandardCharsets.UTF_8));
        return new Command(FABRICS, 0x01, data.array(), NO_DATA)
                .word(10, queue << 16)
                .word(11, entries - 1)
                .word(12, queue == 0 ? Math.toIntExact(host.keepAlive().toMillis()) : 0);
    }

    static Command getProperty(int offset, boolean eightBytes) {
        return withoutData(FABRICS, 0x04).word(10, eightBytes ? 1 : 0).word(11, offset);
    }

    static Command setProperty(int offset, int value) {
        return withoutData(FABRICS, 0x00).word(11, offset).word(12, value);
    }

    static Command getLogPage(int page, int namespace, int offset, int length) {
        int words = length / 4 - 1;
        return new Command(0x02, namespace, NO_DATA, new byte[length])
                .word(10, page | (words << 16))
                .word(11, words >>> 16)
                .word(12, offset);
    }

    static Command identify(int structure, int namespace) {
        return new Command(0x06, namespace, NO_DATA, new byte[4096]).word(10, structure);
    }

    static Command setFeature(int feature, int value) {
        return withoutData(0x09, 0).word(10, feature).word(11, value);
    }

    static Command asynchronousEventRequest() {
        return withoutData(0x0c, 0);
    }

    static Command keepAlive() {
        return withoutData(0x18, 0);
    }

    static Command flush(int namespace) {
        return withoutData(0x00, namespace);
    }

    static Command write(int namespace, long first, int count, byte[] data, boolean fua) {
        return new Command(0x01, namespace, data, NO_DATA)
                .blocks(first, count, fua ? FORCE_UNIT_ACCESS : 0);
    }

    static Command read(int namespace, long first, int count, byte[] into) {
        return new Command(0x02, namespace, NO_DATA, into).blocks(first, count, 0);
    }

    static Command writeZeroes(int namespace, long first, int count, boolean deallocate) {
        return withoutData(0x08, namespace).blocks(first, count, deallocate ? 1 << 25 : 0);
    }

    /** Like Linux, sends the space for 256 ranges although it uses one. */
    static Command deallocate(int namespace, long first, int count) {
        byte[] ranges = Fields.of(new byte[4096]).putInt(4, count).putLong(8, first).array();
        return new Command(0x09, namespace, ranges, NO_DATA).word(11, 1 << 2);
    }
}
