package io.ashlar.dataplane.store.log.format;

/**
 * The 8 bytes that follow each block in the log from format {@link DeviceTable#TAGS} on: the
 * block's checksum, and a hash that binds the checksum to the block's identity and place. A read
 * that knows only the block's location verifies it with the tag.
 *
 * <p>Each offset is written once in each use of a segment, and each use has a new random salt. The
 * tag of a stale or misdirected write therefore has another hash. A tag that does not match proves
 * nothing: the read is then repeated with the checksum from the block map.
 */
public final class BlockTag {

    public static final int BYTES = Long.BYTES;

    private BlockTag() {}

    /**
     * Returns what a tag is bound to: a block of a mirror, at an offset in one use of a segment.
     */
    public static long binding(long salt, long generation, long at, long mirror, long block) {
        return mix(mix(mix(mix(mix(salt) ^ generation) ^ at) ^ mirror) ^ block);
    }

    public static long of(long binding, int checksum) {
        long low = Integer.toUnsignedLong(checksum);
        return mix(binding ^ low) << Integer.SIZE | low;
    }

    public static int checksum(long tag) {
        return (int) tag;
    }

    public static boolean matches(long tag, long binding) {
        return tag == of(binding, checksum(tag));
    }

    /** The finalizer of SplitMix64. Unlike a CRC it is not linear, so differences do not cancel. */
    private static long mix(long value) {
        long x = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
        x = (x ^ x >>> 27) * 0x94d049bb133111ebL;
        return x ^ x >>> 31;
    }
}
