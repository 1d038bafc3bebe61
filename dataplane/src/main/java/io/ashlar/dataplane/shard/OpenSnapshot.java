package io.ashlar.dataplane.shard;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.coordinator.SnapshotAccess;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A snapshot that a client has attached, read-only. Runs on the shard's loop. */
final class OpenSnapshot implements AttachedVolume {

    private final ExportInfo info;
    private final EventLoop loop;
    private final SnapshotBlocks blocks;
    private final SnapshotAccess bytes;
    private final BiConsumer<String, Reply<SnapshotMark>> marks;
    private final Consumer<OpenSnapshot> closed;

    /** The marks of the contexts that the client has selected in its handshake. */
    private final Map<String, SnapshotMark> resolved = new HashMap<>();

    private boolean detached;
    private Runnable onLost = () -> {};

    OpenSnapshot(
            Shard shard, VolumeView view, SnapshotRow snapshot, Consumer<OpenSnapshot> closed) {
        BlockCipher cipher = shard.local().cipher(view.volume()); // first, because it may throw
        this.info = EarlierSnapshots.export(view, snapshot);
        this.loop = shard.loop();
        this.blocks = new SnapshotBlocks(shard, view, snapshot, cipher);
        this.bytes = new SnapshotAccess(blocks.source(), cipher);
        this.marks = (since, reply) -> EarlierSnapshots.mark(shard, view, snapshot, since, reply);
        this.closed = closed;
    }

    /** Returns whether the snapshot was deleted. */
    boolean gone() {
        return blocks.gone();
    }

    @Override
    public ExportInfo info() {
        return info;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        bytes.read(offset, length, reply);
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        refuse(reply);
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        refuse(reply);
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        refuse(reply);
    }

    private void refuse(Reply<Done> reply) {
        reply.failed(ErrorCode.READ_ONLY, "'" + info.name() + "' is a snapshot");
    }

    /** Succeeds immediately: a snapshot is durable once it is taken. */
    @Override
    public void flush(Reply<Done> reply) {
        reply.done(Done.DONE);
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        bytes.allocation(offset, length, reply);
    }

    @Override
    public void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        Consumer<SnapshotMark> list =
                mark -> {
                    resolved.put(since, mark);
                    if (!detached) {
                        blocks.changes(mark, offset, length, reply);
                    }
                };
        Optional.ofNullable(resolved.get(since))
                .ifPresentOrElse(list, () -> marks.accept(since, Reply.then(list, reply)));
    }

    @Override
    public void onLost(Runnable action) {
        onLost = action;
    }

    /** Notifies the client that the snapshot can no longer be read. */
    void lost() {
        onLost.run();
    }

    @Override
    public void detach() {
        detached = true;
        blocks.close();
        closed.accept(this);
    }
}
