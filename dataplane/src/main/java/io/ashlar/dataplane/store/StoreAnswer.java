package io.ashlar.dataplane.store;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.ZeroRun;
import java.util.List;

/** A device's reply to a {@link StoreRequest}. */
public sealed interface StoreAnswer {

    /** The request succeeded. */
    record Done() implements StoreAnswer {}

    /** The reply to {@code Read} and {@code ReadAsOf}. */
    record Blocks(Payload payload) implements StoreAnswer {}

    /**
     * The reply to {@code Verify} if no block is damaged.
     *
     * @param bytes the number of bytes of block data that were read
     */
    record Verified(long bytes) implements StoreAnswer {}

    /** The reply to {@code ListChanged}. */
    record Changed(BlockSet blocks) implements StoreAnswer {}

    /** The reply to {@code ListRuns}. */
    record Runs(BlockRuns runs) implements StoreAnswer {}

    /**
     * The reply to {@code ListCuts}.
     *
     * @param cuts the snapshot points, in order of position
     * @param nextBytes the free space that another snapshot would reserve
     */
    record Cuts(List<Cut> cuts, long nextBytes) implements StoreAnswer {

        /** Copies the list. */
        public Cuts {
            cuts = List.copyOf(cuts);
        }
    }

    /** The reply to {@code ReadImage}. */
    record Image(PageImage image) implements StoreAnswer {}

    /** The reply to {@code ListZeros}. */
    record Zeros(List<ZeroRun> runs) implements StoreAnswer {}

    /** The reply to {@code ReadTail}. */
    record Tail(List<JournalRecord.Write> records) implements StoreAnswer {}

    /**
     * The reply to a read or {@code Verify} in which some blocks failed their checksum.
     *
     * @param bad the numbers of the damaged blocks
     * @param seqs for each damaged block, the sequence number of the change whose data it should
     *     hold
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Corrupt(long[] bad, long[] seqs) implements StoreAnswer {}

    /**
     * The request failed. The most important error codes are:
     *
     * <ul>
     *   <li>{@code NO_SPACE}: nothing was appended, and the device keeps working.
     *   <li>{@code NOT_FOUND}: the mirror does not exist, or lacks the requested snapshot.
     *   <li>{@code IO}: the device has failed, and all later requests fail too.
     * </ul>
     */
    record Failed(ErrorCode code, String message) implements StoreAnswer {}
}
