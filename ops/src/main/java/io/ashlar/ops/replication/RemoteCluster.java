package io.ashlar.ops.replication;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.util.Map;
import java.util.UUID;

/**
 * What one cluster can ask of another. Thread-safe. A failure is a {@code StorageException}, with
 * {@code UNAVAILABLE} if there was no answer.
 */
public interface RemoteCluster {

    /** A cluster's id, and the ids of the groups that it offers, by name. */
    record OfferedGroups(String cluster, Map<String, String> groups) {}

    OfferedGroups groups();

    GroupOffer call(String group, PeerCall call);

    /** Tells the primary the replica's period, and returns the settings of its volumes. */
    GroupSettings settings(String group, UUID id, Period every);

    /**
     * Returns a reader for the volume with this index. Its calls fail with {@code NOT_FOUND} once
     * the point is not on offer.
     */
    PointReader reader(String group, UUID id, long point, int volume);
}
