package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Blocks in one page of a mirror that its device cannot read, and the snapshots that contain them.
 *
 * @param mask the blocks of the page, as the words of a bitmap
 * @param afterSeq only snapshots with a higher sequence number contain the blocks
 * @param throughSeq the sequence number of the last such snapshot, or {@link #CURRENT}
 */
public record DamagedPage(
        MirrorId mirror, int page, List<Long> mask, long afterSeq, long throughSeq) {

    /** Stands for the volume's present content, which follows all snapshots. */
    public static final long CURRENT = Long.MAX_VALUE;

    /** The maximum number in a server's report, which bounds the size of a heartbeat. */
    public static final int MAX_REPORTED = 512;

    /** Copies the list. */
    public DamagedPage {
        mask = List.copyOf(mask);
    }

    public static DamagedPage of(
            MirrorId mirror, int page, BitSet blocks, long afterSeq, long throughSeq) {
        return new DamagedPage(
                mirror,
                page,
                LongStream.of(blocks.toLongArray()).boxed().toList(),
                afterSeq,
                throughSeq);
    }

    /** Returns the indexes of the blocks in the page. */
    public BitSet blocks() {
        return BitSet.valueOf(mask.stream().mapToLong(Long::longValue).toArray());
    }

    /** Whether the snapshot with this sequence number, or {@link #CURRENT}, contains the blocks. */
    public boolean affects(long seq) {
        return afterSeq < seq && seq <= throughSeq;
    }
}
