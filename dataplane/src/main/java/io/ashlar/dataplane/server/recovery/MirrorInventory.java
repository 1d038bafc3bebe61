package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.UnlistedMirror;
import java.util.Map;
import java.util.Set;

/** The mirrors on this server's devices, as the garbage collection sees them. */
interface MirrorInventory {
    Map<MirrorId, HostedMirror> read();

    void drop(UnlistedMirror mirror);

    /** Frees the snapshots of the listed mirrors that are known to the tables, and not in them. */
    void keepSnapshots(Set<MirrorId> listed, Answer.MirrorsOn tables);

    void dropSnapshots(Map<VolumeId, Set<SnapshotId>> ended);
}
