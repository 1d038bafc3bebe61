package io.ashlar.dataplane.shard;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.lease.VolumeReading;
import io.ashlar.metadata.model.UnreadableRange;
import java.util.List;
import java.util.Map;

/**
 * The metrics of one shard.
 *
 * @param volumes the metrics of the volumes that the shard coordinates, by volume name
 * @param peers the metrics of the servers to which the shard has or needs links
 * @param unreadable the data that keeps copies from finishing
 */
public record ShardReading(
        Map<String, VolumeReading> volumes,
        Map<ServerId, PeerReading> peers,
        List<UnreadableRange> unreadable) {}
