package io.ashlar.dataplane.nvme.protocol;

import java.util.Arrays;

/** A command capsule: a submission queue entry, and the data that came with it. */
public final class Command implements Pdu {

    static final int ENTRY_BYTES = 64;

    private static final int FABRICS = 0x7f;
    private static final int FUSED = 3;
    private static final int SGL_IN_CAPSULE = 0x01;
    private static final int SGL_TRANSPORT = 0x5a;

    private final Fields entry;
    private final byte[] data;
    private final boolean intact;

    /** Creates a command. {@code intact} is false if the data did not match its digest. */
    Command(byte[] entry, byte[] data, boolean intact) {
        this.entry = new Fields(entry);
        this.data = data;
        this.intact = intact;
    }

    /** Returns the id that the host gave this command (CID). */
    public int id() {
        return entry.u16(2);
    }

    /** Returns the data in the capsule, which may be empty. */
    public byte[] data() {
        return data;
    }

    int opcode() {
        return entry.u8(0);
    }

    boolean isFabrics() {
        return opcode() == FABRICS;
    }

    /** Returns whether this is the fabrics command of the given type (FCTYPE). */
    boolean isFabrics(int type) {
        return isFabrics() && entry.u8(4) == type;
    }

    long namespace() {
        return entry.u32(4);
    }

    /** Returns one of the 16 double words (CDW), unsigned. */
    long dword(int number) {
        return entry.u32(number * Integer.BYTES);
    }

    /** Returns a bit field of a double word. */
    int bits(int dword, int lowest, int count) {
        return (int) ((dword(dword) >>> lowest) & ((1L << count) - 1));
    }

    /** Returns the 64 bits that start at a double word. */
    long qword(int number) {
        return entry.u64(number * Integer.BYTES);
    }

    /** Returns the length of the data that the command's SGL descriptor describes. */
    long dataLength() {
        return entry.u32(32);
    }

    /** Returns whether the data is in the capsule, rather than in PDUs of its own. */
    boolean inCapsule() {
        return entry.u8(39) == SGL_IN_CAPSULE;
    }

    /** Checks what all commands have in common, including the SGL descriptor. */
    Status validate() {
        if (!intact) {
            return Status.TRANSIENT_TRANSPORT_ERROR;
        }
        if ((entry.u8(1) & FUSED) != 0) {
            return Status.INVALID_FIELD;
        }
        if (data.length != (inCapsule() ? dataLength() : 0)) {
            return Status.SGL_LENGTH_INVALID;
        }
        if (dataLength() == 0) {
            return Status.SUCCESS;
        }
        if (inCapsule()) {
            return entry.u64(24) == 0 ? Status.SUCCESS : Status.SGL_OFFSET_INVALID;
        }
        return entry.u8(39) == SGL_TRANSPORT ? Status.SUCCESS : Status.SGL_TYPE_INVALID;
    }

    /** Checks that the host expects {@code length} bytes from the controller. */
    Status validateRead(long length) {
        if (inCapsule()) {
            return Status.SGL_TYPE_INVALID;
        }
        return dataLength() == length ? Status.SUCCESS : Status.SGL_LENGTH_INVALID;
    }

    /** Completes the command with {@code length} bytes of a structure, padded with zeros. */
    Completion read(byte[] structure, int offset, int length) {
        Status status = validateRead(length);
        return status == Status.SUCCESS
                ? Completion.ofData(Arrays.copyOfRange(structure, offset, offset + length))
                : Completion.of(status);
    }
}
