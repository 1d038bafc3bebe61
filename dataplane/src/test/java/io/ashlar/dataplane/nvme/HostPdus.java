package io.ashlar.dataplane.nvme;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Encodes what a host sends, without the target's code. */
public final class HostPdus {

    public static final String HOST = "nqn.2014-08.org.nvmexpress:uuid:test-host";
    public static final int FLUSH = 0x00;
    public static final int WRITE = 0x01;
    public static final int READ = 0x02;
    public static final int WRITE_ZEROES = 0x08;
    public static final int DATASET_MANAGEMENT = 0x09;

    private final boolean digests;

    public HostPdus(boolean digests) {
        this.digests = digests;
    }

    public static ByteBuffer buffer(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the array behind a result of {@link #buffer}. */
    public static byte[] bytes(ByteBuffer buffer) {
        assertEquals(0, buffer.arrayOffset());
        return buffer.array();
    }

    public static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Returns an entry that has a transport SGL of the given length. */
    public static ByteBuffer entry(int opcode, int id, int namespace, int dataBytes) {
        return buffer(64)
                .put(0, (byte) opcode)
                .put(1, (byte) 0x40)
                .putShort(2, (short) id)
                .putInt(4, namespace)
                .putInt(32, dataBytes)
                .put(39, (byte) 0x5a);
    }

    /** Returns an I/O command on 512-byte blocks. */
    public static ByteBuffer io(int opcode, int id, long block, int blocks) {
        int bytes = opcode == READ || opcode == WRITE ? blocks * 512 : 0;
        return entry(opcode, id, 1, bytes).putLong(40, block).putShort(48, (short) (blocks - 1));
    }

    public static ByteBuffer fabrics(int type, int dataBytes) {
        return entry(0x7f, 0, type, dataBytes);
    }

    public static ByteBuffer connect(int queue, int entries, int keepAliveMillis) {
        return fabrics(1, 0)
                .putShort(42, (short) queue)
                .putShort(44, (short) (entries - 1))
                .putInt(48, keepAliveMillis);
    }

    public static byte[] connectData(String subsystem, String host, int controller) {
        return buffer(1024)
                .put(0, (byte) 7)
                .putShort(16, (short) controller)
                .put(256, subsystem.getBytes(StandardCharsets.UTF_8))
                .put(512, host.getBytes(StandardCharsets.UTF_8))
                .array();
    }

    public static ByteBuffer log(int page, long offset, int length) {
        return entry(0x02, 0, -1, length)
                .putInt(40, page | (length / 4 - 1) << 16)
                .putInt(44, (length / 4 - 1) >> 16)
                .putLong(48, offset);
    }

    public byte[] initialize() {
        return buffer(128)
                .put(2, (byte) 128)
                .putInt(4, 128)
                .put(11, (byte) (digests ? 3 : 0))
                .array();
    }

    public byte[] capsule(ByteBuffer entry) {
        return capsule(entry, new byte[0]);
    }

    /** Returns a command capsule. With data, the entry's SGL is made to describe it. */
    public byte[] capsule(ByteBuffer entry, byte[] data) {
        ByteBuffer header = buffer(72).put(0, (byte) 4).put(8, bytes(entry));
        if (data.length > 0) {
            header.putInt(8 + 32, data.length).put(8 + 39, (byte) 0x01);
        }
        return pdu(header, data);
    }

    public byte[] data(int id, int tag, int offset, byte[] data, boolean last) {
        return pdu(
                buffer(24)
                        .put(0, (byte) 6)
                        .put(1, (byte) (last ? 4 : 0))
                        .putShort(8, (short) id)
                        .putShort(10, (short) tag)
                        .putInt(12, offset)
                        .putInt(16, data.length),
                data);
    }

    private byte[] pdu(ByteBuffer header, byte[] data) {
        int digest = digests ? 4 : 0;
        int offset = header.capacity() + digest;
        int length = offset + (data.length > 0 ? data.length + digest : 0);
        int flags = !digests ? 0 : data.length > 0 ? 3 : 1;
        header.put(1, (byte) (header.get(1) | flags))
                .put(2, (byte) header.capacity())
                .put(3, (byte) (data.length > 0 ? offset : 0))
                .putInt(4, length);
        ByteBuffer pdu = buffer(length).put(0, bytes(header)).put(offset, data);
        if (digests) {
            pdu.putInt(header.capacity(), crc(bytes(header), header.capacity()));
        }
        if (digests && data.length > 0) {
            pdu.putInt(length - 4, crc(data, data.length));
        }
        return bytes(pdu);
    }
}
