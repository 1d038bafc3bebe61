package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.PageImage;

/**
 * Encodes and decodes page images, which hold the blocks that a resync copies, and arrays of block
 * status.
 */
final class PageImageCodec {

    static final int MASK_WORDS = Blocks.PER_PAGE / Long.SIZE;

    private PageImageCodec() {}

    static void put(FrameWriter out, PageImage image) {
        out.i32(image.page()).i32(image.indexes().length);
        for (int index : image.indexes()) {
            out.u8(index);
        }
        out.bytes(image.kinds()).i64s(image.seqs()).payload(image.data());
    }

    static PageImage take(BodyReader body) {
        int page = body.i32();
        int count = body.count(Long.BYTES + 2);
        int[] indexes = new int[count];
        for (int i = 0; i < count; i++) {
            indexes[i] = body.u8();
        }
        byte[] kinds = body.bytes(count);
        for (byte kind : kinds) {
            checkKind(kind, PageImage.UNSURE);
        }
        long[] seqs = body.i64s(count);
        checkOrder(indexes, kinds, seqs);
        return new PageImage(page, indexes, seqs, kinds, body.payload(body.blocksLeft()));
    }

    /**
     * Checks that the entries are sorted by block, and that the versions of one block are sorted by
     * seq wherever their seq is known.
     */
    private static void checkOrder(int[] indexes, byte[] kinds, long[] seqs) {
        for (int i = 1; i < indexes.length; i++) {
            boolean newer =
                    indexes[i] == indexes[i - 1]
                            && kinds[i] != PageImage.UNSURE
                            && (kinds[i - 1] == PageImage.UNSURE || seqs[i] > seqs[i - 1]);
            if (indexes[i] <= indexes[i - 1] && !newer) {
                throw new IllegalArgumentException("blocks of a page out of order");
            }
        }
    }

    private static byte checkKind(byte kind, byte most) {
        if (kind < PageImage.HOLE || kind > most) {
            throw new IllegalArgumentException("no such kind of block: " + kind);
        }
        return kind;
    }
}
