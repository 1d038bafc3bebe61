package io.ashlar.dataplane.shard;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.lease.Local;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.mirror.Mirror;
import io.ashlar.dataplane.mirror.MirrorPort;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.volume.VolumeActivity;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.InSyncMirror;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hosts the mirrors of one shard: routes requests to them, and connects each to its device. Runs on
 * the shard's loop.
 */
public final class MirrorHost {

    /**
     * The reply to a write while the backlog is full. This error ends only the mirror's session
     * with its coordinator, which then resends the missing writes.
     */
    private static final StoreAnswer BACKLOG_FULL =
            new StoreAnswer.Failed(
                    ErrorCode.INVALID, "the write backlog of the server's devices is full");

    private record Hosted(Mirror mirror, DeviceStore device, VolumeActivity.Reporter activity) {}

    private final Shard shard;
    private final Local local;
    private final Devices devices;
    private final LoopLender lender;
    private final Executor loop;
    private final Map<MirrorId, Hosted> mirrors = new HashMap<>();
    private final Map<Long, ReplyPath> paths = new HashMap<>();
    private final Map<ReplyPath, Long> numbers = new HashMap<>();
    private final List<DeviceStore> plugged = new ArrayList<>();
    private long nextPath = 1;

    MirrorHost(Shard shard, Local local, Devices devices, LoopLender lender, Executor loop) {
        this.loop = loop;
        this.lender = lender;
        this.shard = shard;
        this.local = local;
        this.devices = devices;
    }

    /** Adds a mirror that was found on a device. */
    public void recovered(DeviceStore device, StoredMirror stored) {
        devices.setSuspect(stored.id(), stored.standing().suspect());
        host(Mirror.recovered(stored, local.timing(), new Port(device, stored.id())), device);
    }

    private Hosted host(Mirror mirror, DeviceStore device) {
        Hosted hosted = new Hosted(mirror, device, devices.activity().reporter());
        mirrors.put(mirror.id(), hosted);
        return hosted;
    }

    /** Describes the mirrors that exist on this shard. */
    public List<HostedMirror> describe() {
        List<HostedMirror> all = new ArrayList<>();
        mirrors.forEach((id, hosted) ->
                hosted.mirror()
                        .label()
                        .ifPresent(label ->
                                all.add(
                                        new HostedMirror(
                                                id,
                                                hosted.device().device(),
                                                label,
                                                hosted.mirror().content()))));
        return all;
    }

    /**
     * Returns whether the given in-sync mirror is missing on this shard, or lacks data that was
     * flushed.
     */
    public boolean lacksFlushedData(InSyncMirror expected) {
        Hosted hosted = mirrors.get(expected.mirror());
        return hosted == null || hosted.mirror().lacks(expected.flushed());
    }

    /** Handles a request from another server. */
    public void received(PeerLink<FromPeer> link, ToMirror message) {
        received(new ReplyPath.Over(link), message);
    }

    /** Forgets a closed link. Replies for it are dropped. */
    public void closed(PeerLink<FromPeer> link) {
        Long number = numbers.remove(new ReplyPath.Over(link));
        if (number != null) {
            paths.remove(number);
        }
    }

    void received(ReplyPath path, ToMirror message) {
        shard.saw(message.request());
        Hosted hosted = mirrors.get(message.mirror());
        if (message.request() instanceof MirrorRequest.Fence fence) {
            if (hosted == null || !hosted.device().device().equals(fence.device())) {
                hosted = onNamedDevice(path, message, fence, Optional.ofNullable(hosted));
            }
        }
        if (hosted != null) {
            hint(hosted.device(), path, message);
            reportActivity(hosted, message.request());
            hosted.mirror().received(number(path), message);
        } else if (!(message.request() instanceof MirrorRequest.Fence)) {
            path.send(notHere(message, "on server " + local.server()));
        }
    }

    /**
     * Tells the device whether to expect reads of a mirror. Reads are expected if the coordinator
     * runs on this server, because a coordinator prefers to read from its local mirror.
     */
    private static void hint(DeviceStore device, ReplyPath path, ToMirror message) {
        if (message.request() instanceof MirrorRequest.Fence) {
            device.expectReads(message.mirror(), path instanceof ReplyPath.Here);
        } else if (message.request() instanceof MirrorRequest.Read) {
            device.expectReads(message.mirror(), true);
        }
    }

    /**
     * Marks the mirror's volume as busy. Snapshot reads do not count, because a clone would then
     * appear to compete with its origin.
     */
    private static void reportActivity(Hosted hosted, MirrorRequest request) {
        long blocks =
                switch (request) {
                    case MirrorRequest.Write write -> write.record().change().range().count();
                    case MirrorRequest.Read read -> read.range().count();
                    default -> -1;
                };
        if (blocks >= 0) {
            hosted.mirror()
                    .volumeName()
                    .ifPresent(name ->
                            hosted.activity()
                                    .markBusy(name, blocks << Blocks.SHIFT, System.nanoTime()));
        }
    }

    private static FromMirror notHere(ToMirror message, String where) {
        return new FromMirror(
                message.mirror(),
                message.epoch(),
                message.conn(),
                new MirrorReply.Failed(
                        ErrorCode.NOT_FOUND, "no mirror " + message.mirror() + " " + where));
    }

    private @Nullable Hosted onNamedDevice(
            ReplyPath path,
            ToMirror message,
            MirrorRequest.Fence fence,
            Optional<Hosted> elsewhere) {
        DeviceId named = fence.device();
        Optional<DeviceStore> device = devices.of(named);
        if (device.isEmpty()
                || !fence.mayCreate()
                || elsewhere.filter(h -> h.mirror().exists()).isPresent()) {
            path.send(notHere(message, "on device " + named + " of server " + local.server()));
            return null;
        }
        Port port = new Port(device.get(), message.mirror());
        return host(Mirror.absent(message.mirror(), local.timing(), port), device.get());
    }

    private long number(ReplyPath path) {
        return numbers.computeIfAbsent(
                path,
                p -> {
                    paths.put(nextPath, p);
                    return nextPath++;
                });
    }

    /**
     * Reports bad blocks found by a scrub. Returns false if the mirror has no coordinator session.
     */
    public boolean scrubbed(MirrorId mirror, StoreAnswer.Corrupt found) {
        Hosted hosted = mirrors.get(mirror);
        return hosted != null && hosted.mirror().scrubbed(found);
    }

    /** Deletes a mirror and frees its space. */
    public void drop(MirrorId mirror) {
        Hosted hosted = mirrors.remove(mirror);
        devices.setSuspect(mirror, false);
        if (hosted != null) {
            hosted.device().submit(mirror, new StoreRequest.Drop(), answer -> {});
        }
    }

    /** Frees the snapshots that the mapping tables no longer have, on the listed mirrors. */
    public void keepSnapshots(Set<MirrorId> listed, Answer.MirrorsOn tables) {
        for (Hosted hosted : mirrors.values()) {
            if (listed.contains(hosted.mirror().id())) {
                hosted.mirror().keepSnapshots(tables.snapshots(), tables.knownSnapshots());
            }
        }
    }

    /** Frees the given deleted snapshots. */
    public void dropSnapshots(Map<VolumeId, Set<SnapshotId>> ended) {
        mirrors.values().forEach(hosted -> hosted.mirror().dropSnapshots(ended));
    }

    /**
     * Batches the requests of this loop iteration for a device, like plugging in the Linux block
     * layer.
     */
    private void plug(DeviceStore device) {
        if (plugged.isEmpty()) {
            shard.loop().execute(this::unplug);
        }
        if (!plugged.contains(device)) {
            plugged.add(device);
        }
    }

    /**
     * Starts the batched requests. If only one device has requests, it may run them on the loop's
     * thread. If several devices have requests, each uses its own thread, so that they work in
     * parallel.
     */
    private void unplug() {
        if (plugged.size() == 1) {
            plugged.getFirst().unplug(lender);
        } else {
            plugged.forEach(DeviceStore::unplug);
        }
        plugged.clear();
    }

    private void ticked(MirrorId mirror) {
        Hosted hosted = mirrors.get(mirror);
        if (hosted != null) {
            hosted.mirror().tick();
        }
    }

    /** Connects one mirror's state machine to the clock, its device and the links. */
    private final class Port implements MirrorPort {

        private final DeviceStore device;
        private final MirrorId mirror;

        Port(DeviceStore device, MirrorId mirror) {
            this.device = device;
            this.mirror = mirror;
        }

        @Override
        public long now() {
            return System.nanoTime();
        }

        @Override
        public void say(long link, FromMirror reply) {
            ReplyPath path = paths.get(link);
            if (path != null) {
                path.send(reply);
            }
        }

        @Override
        public void submit(StoreRequest request, Consumer<StoreAnswer> answer) {
            if (request instanceof StoreRequest.Persist persist) {
                devices.setSuspect(mirror, persist.standing().suspect());
            }
            long bytes = DeviceBacklog.bytes(request);
            if (devices.backlog().take(bytes)) {
                plug(device);
                device.submitPlugged(
                        mirror,
                        request,
                        loop,
                        got -> {
                            devices.backlog().give(bytes);
                            answer.accept(got);
                        });
            } else {
                shard.loop().execute(() -> answer.accept(BACKLOG_FULL));
            }
        }

        @Override
        public long roomBytes() {
            return device.roomBytes(mirror);
        }

        @Override
        public void wakeAt(long nanos) {
            long delay = Math.max(0, nanos - System.nanoTime());
            Future<?> _ = shard.loop().schedule(() -> ticked(mirror), delay, TimeUnit.NANOSECONDS);
        }
    }
}
