package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.task.IncrementalJobs;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lists the blocks of a mirror that changed after a given sequence number, so that a resync can
 * copy them. Changes appended during the scan may or may not be included. That is harmless, because
 * the coordinator sends those changes directly to the mirror that is being resynced.
 */
public final class ChangedBlocksScan implements IncrementalJobs.Job {

    private final MirrorState mirror;
    private final long after;
    private final BooleanSupplier exists;
    private final Consumer<StoreAnswer> reply;
    private final BlockSet changed = new BlockSet();
    private int next;

    public ChangedBlocksScan(
            MirrorState mirror, long after, BooleanSupplier exists, Consumer<StoreAnswer> reply) {
        this.mirror = mirror;
        this.after = after;
        this.exists = exists;
        this.reply = reply;
    }

    @Override
    public boolean step(int pages) {
        if (!exists.getAsBoolean()) {
            String message = "mirror " + mirror.row.id() + " was dropped";
            reply.accept(new StoreAnswer.Failed(ErrorCode.NOT_FOUND, message));
            return true;
        }
        next = mirror.map.changedAfter(after, next, pages, changed);
        if (next < mirror.map.pages()) {
            return false;
        }
        reply.accept(new StoreAnswer.Changed(changed));
        return true;
    }

    @Override
    public void failed(StoreAnswer.Failed failed) {
        reply.accept(failed);
    }
}
