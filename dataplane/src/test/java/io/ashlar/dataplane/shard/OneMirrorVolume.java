package io.ashlar.dataplane.shard;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.lease.CopyShare;
import io.ashlar.dataplane.lease.Local;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A fixture: the rows of a volume whose lease is on server "here" and whose only mirror is on
 * another server.
 */
final class OneMirrorVolume {

    static final ServerId OTHER = new ServerId("other");

    private OneMirrorVolume() {}

    static VolumeView view(long epoch, VolumePolicy policy, ServerState otherState) {
        MirrorId mirror = new MirrorId(1);
        ExtentRow extent = ExtentRow.born(new ExtentId(3), new VolumeId(2), 0, List.of(mirror));
        Lease lease = new Lease(epoch, Optional.of(new Holder(new ServerId("here"), 7)));
        VolumeRow volume = TestValues.volume(extent, 1 << 20, policy).withLease(lease);
        LocationRow location =
                new LocationRow(mirror, extent.id(), OTHER, new DeviceId(new UUID(3, 4)));
        HostPort nowhere = new HostPort("127.0.0.1", 1);
        ServerRow other =
                new ServerRow(
                        OTHER,
                        new UUID(5, 6),
                        "z",
                        nowhere,
                        nowhere,
                        otherState,
                        8,
                        false,
                        Optional.empty(),
                        Optional.empty());
        return new VolumeView(
                volume,
                List.of(extent),
                Map.of(mirror, location),
                Map.of(OTHER, other),
                List.of(),
                List.of(),
                false);
    }

    /** Returns the server that coordinates it. */
    static Local local(Timing timing, MasterKeys keys) {
        ClusterId cluster = TestValues.CLUSTER;
        return new Local(cluster, new ServerId("here"), 7, timing, new CopyShare(1 << 30), keys);
    }

    /**
     * Returns a shard of that server which reaches neither other servers nor the metadata group.
     */
    static Shard isolatedShard(EventLoop loop, Timing timing, Devices devices) {
        Local local = local(timing, MasterKeys.NONE);
        return new Shard(
                0,
                loop,
                local,
                devices,
                (_, _, _, _) -> () -> {},
                new SilentControlPlane(),
                (_, _) -> {});
    }
}
