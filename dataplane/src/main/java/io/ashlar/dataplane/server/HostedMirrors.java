package io.ashlar.dataplane.server;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.dataplane.shard.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the state of all mirrors on this server. */
final class HostedMirrors {

    private HostedMirrors() {}

    /** Waits for each shard's loop in turn. */
    static Map<MirrorId, HostedMirror> read(List<Shard> shards) {
        Map<MirrorId, HostedMirror> all = new HashMap<>();
        for (Shard shard : shards) {
            shard.loop()
                    .submit(() -> shard.mirrors().describe())
                    .syncUninterruptibly()
                    .getNow()
                    .forEach(mirror -> all.put(mirror.id(), mirror));
        }
        return all;
    }
}
