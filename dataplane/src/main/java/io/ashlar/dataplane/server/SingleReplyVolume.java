package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps an attached volume, and discards any second reply to the same request. A client may reuse a
 * request's identifier after the first reply, so it would mistake a second reply for the reply to
 * its next request. Every volume and snapshot that a front end gets is wrapped in this class. Runs
 * on the volume's loop.
 */
final class SingleReplyVolume implements AttachedVolume {

    private static final Logger LOG = LoggerFactory.getLogger(SingleReplyVolume.class);

    private final AttachedVolume volume;
    private boolean logged;

    SingleReplyVolume(AttachedVolume volume) {
        this.volume = volume;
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
        volume.read(offset, length, new Once<>(reply));
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        volume.write(offset, data, fua, new Once<>(reply));
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        volume.zero(offset, length, mayTrim, fua, new Once<>(reply));
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        volume.trim(offset, length, fua, new Once<>(reply));
    }

    @Override
    public void flush(Reply<Done> reply) {
        volume.flush(new Once<>(reply));
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        volume.allocation(offset, length, new Once<>(reply));
    }

    @Override
    public void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        volume.changes(since, offset, length, new Once<>(reply));
    }

    @Override
    public void arrive(Reply<Done> reply) {
        volume.arrive(new Once<>(reply));
    }

    @Override
    public void arrive(HostPath path, Reply<Done> reply) {
        volume.arrive(path, new Once<>(reply));
    }

    @Override
    public void onRollCall(Runnable look) {
        volume.onRollCall(look);
    }

    @Override
    public void onResend(Consumer<Runnable> gate) {
        volume.onResend(gate);
    }

    @Override
    public void onWritesWait(Runnable action) {
        volume.onWritesWait(action);
    }

    @Override
    public void onRest(LongConsumer action) {
        volume.onRest(action);
    }

    @Override
    public void onLost(Runnable action) {
        volume.onLost(action);
    }

    @Override
    public void leaving() {
        volume.leaving();
    }

    @Override
    public void detach() {
        volume.detach();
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
                        volume.info().name(),
                        new IllegalStateException("second reply"));
            }
            return false;
        }
    }
}
