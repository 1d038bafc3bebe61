package io.ashlar.dataplane.shard;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.metadata.model.MirrorContent;

/** The state of a mirror on one of this server's devices, for use outside its shard's loop. */
public record HostedMirror(
        MirrorId id, DeviceId device, MirrorLabel label, MirrorContent content) {}
