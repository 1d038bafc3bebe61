package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.task.IncrementalJobs;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds the blocks whose version in a snapshot is newer than a given sequence number, and returns
 * their block status. Incremental backups and diffs use it. It reads only block map pages, and uses
 * the map's index to skip the pages without a newer change.
 */
public final class SnapshotDiffScan implements IncrementalJobs.Job {

    private final MirrorState mirror;
    private final long at;
    private final long after;
    private final BlockRange range;
    private final BooleanSupplier hasSnapshot;
    private final Consumer<StoreAnswer> reply;
    private final byte[] kinds;
    private final int last;
    private int next;

    /**
     * Creates a scan of a range that lies within the mirror.
     *
     * @param hasSnapshot a check that the mirror still has the snapshot; it sends the error reply
     *     itself if it returns false
     */
    public SnapshotDiffScan(
            MirrorState mirror,
            StoreRequest.ListSince request,
            BooleanSupplier hasSnapshot,
            Consumer<StoreAnswer> reply) {
        this.mirror = mirror;
        this.at = request.cut().at().seq();
        this.after = request.after();
        this.range = request.range();
        this.hasSnapshot = hasSnapshot;
        this.reply = reply;
        this.kinds = new byte[range.count()];
        Arrays.fill(kinds, PageImage.ABSENT);
        this.next = (int) (range.first() / Blocks.PER_PAGE);
        this.last = (int) ((range.end() - 1) / Blocks.PER_PAGE);
    }

    @Override
    public boolean step(int pages) {
        if (!hasSnapshot.getAsBoolean()) {
            return true;
        }
        // The current version is the newest, so the head map shows which pages can have changed.
        next = mirror.map.forEachChanged(after, next, last + 1, pages, this::visit);
        if (next <= last) {
            return false;
        }
        reply.accept(new StoreAnswer.Kinds(kinds));
        return true;
    }

    private void visit(MapPage now, int number) {
        long first = (long) number * Blocks.PER_PAGE;
        int end = (int) Math.min(Blocks.PER_PAGE, range.end() - first);
        for (int i = (int) Math.max(0, range.first() - first); i < end; i++) {
            if (isNewer(now, i)) {
                MapPage page = mirror.versions.asOf(now, first + i, at);
                if (isNewer(page, i)) {
                    kinds[(int) (first + i - range.first())] = page.reportedKind(i);
                }
            }
        }
    }

    private boolean isNewer(MapPage page, int index) {
        return page.seq(index) > after || page.unsure(index);
    }

    @Override
    public void failed(StoreAnswer.Failed failed) {
        reply.accept(failed);
    }
}
