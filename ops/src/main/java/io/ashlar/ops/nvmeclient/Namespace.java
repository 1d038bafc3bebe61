package io.ashlar.ops.nvmeclient;

import static io.ashlar.ops.nvmeclient.Fields.require;
import static io.ashlar.ops.nvmeclient.Fields.u8;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * What a controller reports about a namespace.
 *
 * @param id the namespace identifier
 * @param uuid the same on all paths to the namespace
 * @param bytes its size
 * @param blockBytes the size of a logical block
 * @param readOnly whether it is write-protected
 * @param anaGroup its ANA group, or 0
 */
public record Namespace(
        int id, UUID uuid, long bytes, int blockBytes, boolean readOnly, int anaGroup) {

    private static final int UUID_DESCRIPTOR = 3;

    /** Decodes the Identify Namespace data structure. */
    static Namespace decode(int id, UUID uuid, ByteBuffer data) {
        int shift = u8(data, 128 + 4 * (u8(data, 26) & 0xf) + 2);
        require(shift >= 9 && shift <= 16, "a namespace has an unusable block size");
        require(data.getLong(8) != 0, "a namespace has no capacity");
        return new Namespace(
                id,
                uuid,
                data.getLong(0) << shift,
                1 << shift,
                (u8(data, 99) & 1) != 0,
                data.getInt(92));
    }

    /** Finds the UUID in a list of namespace identification descriptors. */
    static UUID uuid(ByteBuffer list) {
        for (int at = 0; at + 20 <= list.limit() && u8(list, at) != 0; at += 4 + u8(list, at + 1)) {
            if (u8(list, at) == UUID_DESCRIPTOR) {
                return new UUID(
                        Long.reverseBytes(list.getLong(at + 4)),
                        Long.reverseBytes(list.getLong(at + 12)));
            }
        }
        throw Fields.violation("a namespace has no UUID");
    }

    /** Converts an offset or a length from bytes to blocks. */
    long blocks(long bytes) {
        if (bytes < 0 || bytes % blockBytes != 0) {
            throw new IllegalArgumentException(bytes + " is not a multiple of " + blockBytes);
        }
        return bytes / blockBytes;
    }
}
