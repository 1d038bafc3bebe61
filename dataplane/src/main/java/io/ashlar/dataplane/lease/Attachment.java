package io.ashlar.dataplane.lease;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.ByteAccess;
import io.ashlar.dataplane.coordinator.MinimumCopies;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.VolumeRow;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A client's attachment to a volume whose coordinator runs on this server. */
final class Attachment implements AttachedVolume {

    private final LeaseContext context;
    private final VolumeId volume;
    private final ExportInfo info;
    private final ByteAccess bytes;
    private final MinimumCopies copies;
    private final Consumer<Attachment> onDetach;
    private final Optional<RateLimit> limit;
    private boolean held;
    private boolean lost;
    private Runnable onLost = () -> {};
    private Runnable clientCheck = () -> {};
    private Optional<LongConsumer> onRest = Optional.empty();

    Attachment(
            LeaseContext context,
            VolumeRow row,
            ByteAccess bytes,
            MinimumCopies copies,
            Optional<RateLimit> limit,
            Consumer<Attachment> onDetach) {
        this.context = context;
        this.volume = row.id();
        this.info = new ExportInfo(row.name(), row.sizeBytes(), Optional.of(volume));
        this.bytes = bytes;
        this.copies = copies;
        this.onDetach = onDetach;
        this.limit = limit;
    }

    /** Charges a request to the rate limit, and throttles the client if the limit is exceeded. */
    private void charge(long size) {
        if (limit.isPresent() && onRest.isPresent()) {
            long delay = limit.get().charge(size, context.now());
            if (delay > 0) {
                onRest.get().accept(delay);
            }
        }
    }

    @Override
    public void onRest(LongConsumer action) {
        onRest = Optional.of(action);
    }

    @Override
    public ExportInfo info() {
        return info;
    }

    @Override
    public EventLoop loop() {
        return context.port().loop();
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        if (!held) {
            charge(length);
            bytes.read(offset, length, reply);
        }
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        if (!held && !copies.refuses(reply)) {
            charge(data.length);
            bytes.write(offset, data, fua, copies.checked(reply));
        }
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        if (held || copies.refuses(reply)) {
            return;
        }
        if (length == 0) {
            reply.done(Done.DONE); // a poll for whether changes are accepted
        } else {
            charge(0);
            bytes.zero(offset, length, mayTrim, fua, copies.checked(reply));
        }
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        zero(offset, length, true, fua, reply);
    }

    @Override
    public void flush(Reply<Done> reply) {
        if (!held) {
            bytes.flush(reply);
        }
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        if (!held) {
            bytes.allocation(offset, length, reply);
        }
    }

    @Override
    public void arrive(Reply<Done> reply) {
        if (!held) {
            context.hostedSessions().arrived(volume, () -> bytes.settle(reply));
        }
    }

    @Override
    public void onRollCall(Runnable action) {
        clientCheck = action;
    }

    void callRoll() {
        clientCheck.run();
    }

    @Override
    public void onLost(Runnable action) {
        onLost = action;
        if (lost) {
            action.run();
        }
    }

    /**
     * Ignores all further requests. Once this attachment is lost, they are resent to the volume's
     * next coordinator.
     */
    void hold() {
        held = true;
    }

    void lost() {
        hold();
        if (!lost) {
            lost = true;
            onLost.run();
        }
    }

    @Override
    public void detach() {
        onDetach.accept(this);
    }
}
