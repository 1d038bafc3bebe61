package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.DelegatingVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;

/**
 * The attachment of a client with a read-only publication. Its path sends no change, so it is never
 * challenged. Runs on the volume's loop.
 */
public class ReadOnlyVolume extends DelegatingVolume {

    public ReadOnlyVolume(AttachedVolume volume) {
        super(volume);
    }

    @Override
    public ExportInfo info() {
        return super.info().asReadOnly();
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
        reply.failed(ErrorCode.READ_ONLY, "volume '" + info().name() + "' is published read-only");
    }

    /**
     * Succeeds at once, because this client has written nothing. At the coordinator, the flush
     * would wait while the volume has too few copies, and would count as the report of lost writes
     * that a writer is due (P5).
     */
    @Override
    public void flush(Reply<Done> reply) {
        reply.done(Done.DONE);
    }

    @Override
    public void finalFlush(Reply<Done> reply) {
        flush(reply);
    }

    /** This client has no writes that could wait. */
    @Override
    public void onWritesWait(Runnable action) {}
}
