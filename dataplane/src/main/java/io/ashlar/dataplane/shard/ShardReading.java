package io.ashlar.dataplane.shard;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.lease.VolumeReading;
import java.util.Map;

/**
 * What there is on an event loop.
 *
 * @param volumes that are coordinated there, by name
 * @param peers to which it has, or needs, links
 * @param busy whether a coordinator has work, or a volume is unsettled
 */
public record ShardReading(
        Map<String, VolumeReading> volumes, Map<ServerId, PeerReading> peers, boolean busy) {}
