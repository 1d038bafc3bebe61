package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;

/** Sends requests to a device one at a time, and checks the kind of each reply. */
interface DeviceClient {

    /** Submits a request, and returns its reply. */
    StoreAnswer settle(MirrorId mirror, StoreRequest request);

    default void done(MirrorId mirror, StoreRequest request) {
        assertEquals(new StoreAnswer.Done(), settle(mirror, request));
    }

    default StoreAnswer.Failed failed(MirrorId mirror, StoreRequest request) {
        return assertInstanceOf(StoreAnswer.Failed.class, settle(mirror, request));
    }

    default void create(MirrorId mirror, long extent, long blocks) {
        done(mirror, new StoreRequest.Create(Samples.label(extent, blocks)));
    }

    default void append(MirrorId mirror, JournalRecord record) {
        done(mirror, new StoreRequest.Append(record));
    }

    /** Appends a change of epoch 1. All earlier changes count as committed. */
    default void change(MirrorId mirror, long seq, Change change) {
        done(mirror, Samples.write(1, seq, change, seq - 1));
    }

    default Payload read(MirrorId mirror, BlockRange range) {
        StoreAnswer answer = settle(mirror, new StoreRequest.Read(range));
        return assertInstanceOf(StoreAnswer.Blocks.class, answer).payload();
    }

    default Payload readAsOf(MirrorId mirror, Cut cut, BlockRange range) {
        StoreAnswer answer = settle(mirror, new StoreRequest.ReadAsOf(cut, range));
        return assertInstanceOf(StoreAnswer.Blocks.class, answer).payload();
    }

    /** Reads a range that must contain a damaged block. */
    default StoreAnswer.Corrupt readDamaged(MirrorId mirror, BlockRange range) {
        StoreAnswer answer = settle(mirror, new StoreRequest.Read(range));
        return assertInstanceOf(StoreAnswer.Corrupt.class, answer);
    }

    default PageImage image(MirrorId mirror, int page, long[] mask) {
        StoreAnswer answer = settle(mirror, new StoreRequest.ReadImage(page, mask));
        return assertInstanceOf(StoreAnswer.Image.class, answer).image();
    }

    static void assertFull(StoreAnswer answer) {
        assertEquals(ErrorCode.NO_SPACE, assertInstanceOf(StoreAnswer.Failed.class, answer).code());
    }

    /** Returns the status of each block in a query's range, which may take several answers. */
    default byte[] kinds(MirrorId mirror, RunQuery query) {
        BlockRange range = query.range();
        BlockRuns.Builder all = new BlockRuns.Builder();
        while (all.blocks() < range.count()) {
            BlockRange rest =
                    new BlockRange(range.first() + all.blocks(), range.count() - all.blocks());
            StoreAnswer answer =
                    settle(
                            mirror,
                            new StoreRequest.ListRuns(
                                    new RunQuery(rest, query.cut(), query.after())));
            all.addAll(assertInstanceOf(StoreAnswer.Runs.class, answer).runs());
        }
        return all.build().toKinds();
    }
}
