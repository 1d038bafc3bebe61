package io.ashlar.dataplane.shard;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Assigns each volume, and all its mirrors on this server, to one shard. Thread-safe, because every
 * event loop uses it to route each incoming message.
 */
public final class Placements {

    private final List<Shard> shards;
    private final Map<MirrorId, Shard> byMirror = new ConcurrentHashMap<>();

    /** Creates the assignment for all shards of the server, of which there is at least one. */
    public Placements(List<Shard> shards) {
        this.shards = List.copyOf(shards);
    }

    /** Returns the shard of a volume. */
    public Shard of(VolumeId volume) {
        return shards.get((int) Long.remainderUnsigned(volume.value(), shards.size()));
    }

    /**
     * Returns the event loop that should serve an incoming link from a remote shard. Two servers
     * with the same number of shards assign volumes to the same shard indexes, so the link's
     * messages then arrive on the thread that handles them.
     */
    public EventLoop home(int theirShard) {
        return shards.get(theirShard % shards.size()).loop();
    }

    /** Assigns a local mirror to the shard of its volume. */
    public Shard place(MirrorId mirror, VolumeId volume) {
        Shard shard = of(volume);
        byMirror.put(mirror, shard);
        return shard;
    }

    /** Removes the assignment of a dropped mirror. */
    public void forget(MirrorId mirror) {
        byMirror.remove(mirror);
    }

    /**
     * Returns the shard for a message, or empty if the mirror is unknown here. A {@code Fence}
     * request names the mirror's volume, so it also assigns a mirror that it may create to a shard.
     */
    public Optional<Shard> of(ToMirror message) {
        if (message.request() instanceof MirrorRequest.Fence fence) {
            VolumeId volume = fence.label().volume();
            return Optional.of(fence.mayCreate() ? place(message.mirror(), volume) : of(volume));
        }
        return Optional.ofNullable(byMirror.get(message.mirror()));
    }
}
