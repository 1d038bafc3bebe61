package io.ashlar.metadata.catalog;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.model.MirrorSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Packs a mirror's space and the number of its source into a few bytes, as numbers of variable
 * length. The bytes are never stored or sent.
 */
final class PackedSpace {

    private static final int BITS = 7;
    private static final int MORE = 1 << BITS;

    /** The maximum length of a number. */
    private static final int MAX_BYTES = 10;

    private final byte[] bytes;
    private int at;

    private PackedSpace(byte[] bytes) {
        this.bytes = bytes;
    }

    static byte[] of(long source, MirrorSpace space) {
        PackedSpace out =
                new PackedSpace(
                        new byte
                                [MAX_BYTES
                                        * (3
                                                + space.snapshots().size()
                                                + 3 * space.spans().size())]);
        out.write(source);
        if (space.counted()) {
            out.write(space.savedBytes());
            out.write(space.snapshots().size());
            space.snapshots().forEach(id -> out.write(id.value()));
            for (MirrorSpace.Span span : space.spans()) {
                out.write(span.first());
                out.write(span.last());
                out.write(Long.rotateRight(span.bytes(), Blocks.SHIFT));
            }
        }
        return Arrays.copyOf(out.bytes, out.at);
    }

    static long source(byte[] packed) {
        return new PackedSpace(packed).read();
    }

    static MirrorSpace unpack(MirrorId mirror, byte[] packed) {
        PackedSpace in = new PackedSpace(packed);
        long _ = in.read();
        if (in.at == packed.length) {
            return MirrorSpace.unknown(mirror);
        }
        long savedBytes = in.read();
        List<SnapshotId> snapshots = new ArrayList<>();
        for (long left = in.read(); left > 0; left--) {
            snapshots.add(new SnapshotId(in.read()));
        }
        List<MirrorSpace.Span> spans = new ArrayList<>(1);
        while (in.at < packed.length) {
            spans.add(
                    new MirrorSpace.Span(
                            (int) in.read(),
                            (int) in.read(),
                            Long.rotateLeft(in.read(), Blocks.SHIFT)));
        }
        return new MirrorSpace(mirror, true, snapshots, spans, savedBytes);
    }

    private void write(long number) {
        long rest = number;
        for (; rest >>> BITS != 0; rest >>>= BITS) {
            bytes[at++] = (byte) (rest | MORE);
        }
        bytes[at++] = (byte) rest;
    }

    private long read() {
        long number = 0;
        for (int shift = 0; ; shift += BITS) {
            byte next = bytes[at++];
            number |= (long) (next & (MORE - 1)) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
