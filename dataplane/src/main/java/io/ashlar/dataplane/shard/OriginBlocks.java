package io.ashlar.dataplane.shard;

import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.time.Backoff;
import io.ashlar.dataplane.coordinator.BlockSource;
import io.ashlar.dataplane.coordinator.ZeroBlocks;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.lease.OriginSource;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads blocks from the parent snapshot of a clone. Reads are queued until the metadata group has
 * returned the location of that snapshot. Runs on the shard's loop.
 */
final class OriginBlocks implements OriginSource {

    private final Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(2));

    private final Shard shard;
    private final Origin origin;
    private final BlockCipher cipher;

    /** Whether the clone is encrypted and its parent is not, so that reads encrypt the blocks. */
    private boolean encrypts;

    private List<Consumer<BlockSource>> waiting = new ArrayList<>();
    private @Nullable SnapshotBlocks blocks;
    private boolean closed;
    private boolean retryScheduled;

    OriginBlocks(Shard shard, Origin origin, BlockCipher cipher) {
        this.cipher = cipher;
        this.shard = shard;
        this.origin = origin;
        look();
    }

    /** Reads the origin's state from the metadata. */
    private void look() {
        shard.control().read(origin.volume(), view -> shard.execute(() -> found(view)));
    }

    private void found(Optional<Optional<VolumeView>> answer) {
        if (closed) {
            return;
        }
        Optional<VolumeView> view = answer.flatMap(found -> found);
        Optional<SnapshotRow> row =
                view.stream()
                        .flatMap(found -> found.snapshots().stream())
                        .filter(snapshot -> snapshot.id().equals(origin.snapshot()))
                        .findFirst();
        if (blocks != null) {
            return;
        }
        if (row.isEmpty()) {
            retryLater();
            return;
        }
        shard.complete(
                row.get(),
                Reply.of(complete -> open(view.orElseThrow(), complete), (_, _) -> retryLater()));
    }

    private void open(VolumeView view, SnapshotRow snapshot) {
        if (closed || blocks != null) {
            return;
        }
        encrypts = !cipher.equals(BlockCipher.NONE) && view.volume().policy().key().isEmpty();
        SnapshotBlocks opened =
                new SnapshotBlocks(shard, view, snapshot, encrypts ? BlockCipher.NONE : cipher);
        blocks = opened;
        List<Consumer<BlockSource>> ready = waiting;
        waiting = new ArrayList<>();
        ready.forEach(request -> request.accept(opened.source()));
    }

    /**
     * Schedules another lookup unless one is already scheduled, so that repeated calls of {@link
     * #look} do not accumulate timers.
     */
    private void retryLater() {
        if (!retryScheduled) {
            retryScheduled = true;
            Future<?> _ =
                    shard.loop()
                            .schedule(this::retry, backoff.next().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void retry() {
        retryScheduled = false;
        look();
    }

    @Override
    public boolean found() {
        return blocks != null;
    }

    @Override
    public boolean toCopy() {
        return found() && origin.remote();
    }

    private void whenFound(Consumer<BlockSource> request) {
        if (blocks == null) {
            waiting.add(request);
        } else {
            request.accept(blocks.source());
        }
    }

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        whenFound(from ->
                from.read(
                        first,
                        count,
                        encrypts
                                ? Reply.then(
                                        plain ->
                                                reply.done(ZeroBlocks.sealed(cipher, first, plain)),
                                        reply)
                                : reply));
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        whenFound(from -> from.survey(first, count, reply));
    }

    @Override
    public void runs(long first, int count, Reply<BlockRuns> reply) {
        whenFound(from -> from.runs(first, count, reply));
    }

    @Override
    public void close() {
        closed = true;
        waiting.clear();
        if (blocks != null) {
            blocks.close();
        }
    }
}
