package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.DelegatingVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.Reply;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps an attached volume, and discards any second reply to the same request. A client may reuse a
 * request's identifier after the first reply, so it would mistake a second reply for the reply to
 * its next request. Every volume and snapshot that a front end gets is wrapped in this class. Runs
 * on the volume's loop.
 */
final class SingleReplyVolume extends DelegatingVolume {

    private static final Logger LOG = LoggerFactory.getLogger(SingleReplyVolume.class);

    private boolean logged;

    SingleReplyVolume(AttachedVolume volume) {
        super(volume);
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        super.read(offset, length, new Once<>(reply));
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        super.write(offset, data, fua, new Once<>(reply));
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        super.zero(offset, length, mayTrim, fua, new Once<>(reply));
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        super.trim(offset, length, fua, new Once<>(reply));
    }

    @Override
    public void flush(Reply<Done> reply) {
        super.flush(new Once<>(reply));
    }

    @Override
    public void finalFlush(Reply<Done> reply) {
        super.finalFlush(new Once<>(reply));
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        super.allocation(offset, length, new Once<>(reply));
    }

    @Override
    public void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        super.changes(since, offset, length, new Once<>(reply));
    }

    @Override
    public void arrive(Reply<Done> reply) {
        super.arrive(new Once<>(reply));
    }

    @Override
    public void arrive(HostPath path, Reply<Done> reply) {
        super.arrive(path, new Once<>(reply));
    }

    private final class Once<T> implements Reply<T> {

        private final Reply<T> reply;
        private boolean answered;

        Once(Reply<T> reply) {
            this.reply = reply;
        }

        @Override
        public void done(T result) {
            if (first()) {
                reply.done(result);
            }
        }

        @Override
        public void failed(ErrorCode code, String message) {
            if (first()) {
                reply.failed(code, message);
            }
        }

        private boolean first() {
            if (!answered) {
                answered = true;
                return true;
            }
            if (!logged) {
                logged = true;
                LOG.error(
                        "'{}': a second reply to a request was discarded; please report this bug",
                        info().name(),
                        new IllegalStateException("second reply"));
            }
            return false;
        }
    }
}
