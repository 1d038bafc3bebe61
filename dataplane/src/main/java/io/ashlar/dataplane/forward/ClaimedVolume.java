package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A view of an attachment on the lease holder that refuses changes and flushes once a claim is
 * void. The check and the submission are one step on the volume's loop, so an accepted change is
 * ordered before all changes under later claims (protocol.md, hazard H38).
 */
final class ClaimedVolume implements AttachedVolume {

    private final AttachedVolume volume;
    private final BooleanSupplier valid;

    ClaimedVolume(AttachedVolume volume, BooleanSupplier valid) {
        this.volume = volume;
        this.valid = valid;
    }

    private boolean admits(Reply<Done> reply) {
        if (valid.getAsBoolean()) {
            return true;
        }
        reply.failed(ErrorCode.FENCED, PathClaim.CLAIM_LOST);
        return false;
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        if (admits(reply)) {
            volume.write(offset, data, fua, reply);
        }
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        if (admits(reply)) {
            volume.zero(offset, length, mayTrim, fua, reply);
        }
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        if (admits(reply)) {
            volume.trim(offset, length, fua, reply);
        }
    }

    @Override
    public void flush(Reply<Done> reply) {
        if (admits(reply)) {
            volume.flush(reply);
        }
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
        volume.read(offset, length, reply);
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        volume.allocation(offset, length, reply);
    }

    @Override
    public void onLost(Runnable action) {
        volume.onLost(action);
    }

    @Override
    public void detach() {
        volume.detach();
    }
}
