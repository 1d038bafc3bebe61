package io.ashlar.dataplane.volume;

import io.netty.channel.EventLoop;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Passes every call to another attachment. A subclass overrides the calls that it changes. */
public abstract class DelegatingVolume implements AttachedVolume {
    private final AttachedVolume volume;

    protected DelegatingVolume(AttachedVolume volume) {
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
        volume.read(offset, length, reply);
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        volume.write(offset, data, fua, reply);
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        volume.zero(offset, length, mayTrim, fua, reply);
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        volume.trim(offset, length, fua, reply);
    }

    @Override
    public void flush(Reply<Done> reply) {
        volume.flush(reply);
    }

    @Override
    public void finalFlush(Reply<Done> reply) {
        volume.finalFlush(reply);
    }

    @Override
    public void declareNew() {
        volume.declareNew();
    }

    @Override
    public void lossesReported(long losses) {
        volume.lossesReported(losses);
    }

    @Override
    public void onLossesTold(LongConsumer action) {
        volume.onLossesTold(action);
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        volume.allocation(offset, length, reply);
    }

    @Override
    public void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        volume.changes(since, offset, length, reply);
    }

    @Override
    public void arrive(Reply<Done> reply) {
        volume.arrive(reply);
    }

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
}
