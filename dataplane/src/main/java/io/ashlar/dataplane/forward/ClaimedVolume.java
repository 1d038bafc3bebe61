package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.DelegatingVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.function.BooleanSupplier;

/**
 * A view of an attachment on the lease holder that refuses changes and flushes once a claim is
 * void. The check and the submission are one step on the volume's loop, so an accepted change is
 * ordered before all changes under later claims (protocol.md, hazard H38).
 */
final class ClaimedVolume extends DelegatingVolume {

    private final BooleanSupplier valid;

    ClaimedVolume(AttachedVolume volume, BooleanSupplier valid) {
        super(volume);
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
            super.write(offset, data, fua, reply);
        }
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        if (admits(reply)) {
            super.zero(offset, length, mayTrim, fua, reply);
        }
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        if (admits(reply)) {
            super.trim(offset, length, fua, reply);
        }
    }

    @Override
    public void flush(Reply<Done> reply) {
        if (admits(reply)) {
            super.flush(reply);
        }
    }
}
