package io.ashlar.dataplane.shard;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.lease.VolumeReading;
import java.util.Map;

/**
 * The metrics of one shard.
 *
 * @param volumes the volumes that it coordinates, by name
 * @param peers the servers to which it has or needs links
 * @param busy whether a coordinator has work, or a volume has mirrors joining, leaving or missing
 */
public record ShardReading(
        Map<String, VolumeReading> volumes, Map<ServerId, PeerReading> peers, boolean busy) {}
