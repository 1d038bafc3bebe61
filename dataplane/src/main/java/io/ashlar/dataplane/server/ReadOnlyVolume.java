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

/** The attachment of a client with a read-only publication. Runs on the volume's loop. */
class ReadOnlyVolume implements AttachedVolume {

    private final AttachedVolume volume;

    ReadOnlyVolume(AttachedVolume volume) {
        this.volume = volume;
    }

    @Override
    public ExportInfo info() {
        return volume.info().asReadOnly();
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
        reply.failed(
                ErrorCode.READ_ONLY,
                "volume '" + volume.info().name() + "' is published read-only");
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
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        volume.allocation(offset, length, reply);
    }

    @Override
    public void arrive(Reply<Done> reply) {
        volume.arrive(reply);
    }

    /** The path gets its states like any other. It sends no change, so it is never challenged. */
    @Override
    public void arrive(HostPath path, Reply<Done> reply) {
        volume.arrive(path, reply);
    }

    @Override
    public void onRollCall(Runnable check) {
        volume.onRollCall(check);
    }

    @Override
    public void onResend(Consumer<Runnable> gate) {
        volume.onResend(gate);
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
}
