package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.UnlistedMirror;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads and deletes this server's mirrors, each on the loop of its shard. Thread-safe. */
public record HostedMirrors(List<Shard> shards, Placements placements) implements MirrorInventory {

    /** Waits for each shard's loop in turn. */
    @Override
    public Map<MirrorId, HostedMirror> read() {
        Map<MirrorId, HostedMirror> all = new HashMap<>();
        for (Shard shard : shards) {
            shard.call(shard.mirrors()::describe).forEach(mirror -> all.put(mirror.id(), mirror));
        }
        return all;
    }

    @Override
    public void drop(UnlistedMirror mirror) {
        Shard shard = placements.of(mirror.volume());
        shard.execute(() -> {
            shard.mirrors().drop(mirror.mirror());
            placements.forget(mirror.mirror());
        });
    }

    @Override
    public void keepSnapshots(Set<MirrorId> listed, Answer.MirrorsOn tables) {
        shards.forEach(shard -> shard.execute(() -> shard.mirrors().keepSnapshots(listed, tables)));
    }

    @Override
    public void dropSnapshots(Map<VolumeId, Set<SnapshotId>> ended) {
        shards.forEach(shard -> shard.execute(() -> shard.mirrors().dropSnapshots(ended)));
    }
}
