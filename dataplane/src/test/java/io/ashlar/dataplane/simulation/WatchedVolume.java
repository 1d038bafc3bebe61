package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.List;

/** Wraps an attachment, and reports the coordinator's replies to the checkers. */
final class WatchedVolume implements AttachedVolume {

    private final CoordinatorEpoch coordinatorEpoch;
    private final AttachedVolume volume;

    WatchedVolume(CoordinatorEpoch coordinatorEpoch, AttachedVolume volume) {
        this.coordinatorEpoch = coordinatorEpoch;
        this.volume = volume;
        coordinatorEpoch.attachments().add(volume);
    }

    @Override
    public ExportInfo info() {
        return volume.info();
    }

    @Override
    public EventLoop loop() {
        return volume.loop();
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        volume.read(offset, length, watched(reply, () -> {}));
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        int first = coordinatorEpoch.volume().unit(offset);
        Op.Write op = new Op.Write(first, data.length / Content.UNIT, Content.stamp(data, 0), fua);
        volume.write(
                offset,
                data,
                fua,
                watched(reply, () -> world().watch().executed(coordinatorEpoch, op)));
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        volume.zero(offset, length, mayTrim, fua, watched(reply, () -> {}));
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        volume.trim(offset, length, fua, watched(reply, () -> {}));
    }

    @Override
    public void flush(Reply<Done> reply) {
        long begun = world().history().tick();
        volume.flush(watched(reply, () -> world().watch().flushed(coordinatorEpoch, begun)));
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        volume.allocation(offset, length, watched(reply, () -> {}));
    }

    private World world() {
        return coordinatorEpoch.world();
    }

    private <T> Reply<T> watched(Reply<T> reply, Runnable onDone) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                answers();
                onDone.run();
                reply.done(result);
            }

            @Override
            public void failed(ErrorCode code, String message) {
                answers();
                reply.failed(code, message);
            }
        };
    }

    private void answers() {
        world().watch().served(coordinatorEpoch);
        if (coordinatorEpoch.over()) {
            throw new Violation(
                    "P2 fencing", coordinatorEpoch + " answered after it had stepped down");
        }
    }

    @Override
    public void arrive(Reply<Done> reply) {
        volume.arrive(reply);
    }

    @Override
    public void onRollCall(Runnable action) {
        volume.onRollCall(action);
    }

    @Override
    public void onLost(Runnable action) {
        Runnable tell =
                () -> {
                    coordinatorEpoch.attachments().remove(volume);
                    action.run();
                };
        volume.onLost(() -> world().injector().lost(coordinatorEpoch, tell));
    }

    @Override
    public void detach() {
        coordinatorEpoch.attachments().remove(volume);
        volume.detach();
    }
}
