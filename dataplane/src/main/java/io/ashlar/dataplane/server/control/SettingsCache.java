package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Timeouts;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches the settings of the volumes on this server, except their policies. The devices ask it, and
 * {@link #poll} then asks the leader about the volumes that were unknown. While the leader cannot
 * be reached, its last answers stay in force for the volumes that the devices ask about.
 */
public final class SettingsCache {

    /** The longest delay until a changed setting is noticed. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int MAX_PER_QUERY = 1000;
    private static final VolumeSettings COMPRESSED =
            VolumeSettings.NONE.with(VolumeSetting.COMPRESSION, VolumeCompression.ZSTD);

    /** After this many polls, the volumes that no device asks about any more are forgotten. */
    private static final long POLLS_PER_EXPIRY =
            Math.max(
                    1,
                    Timeouts.configured("volume-settings", Duration.ofHours(1))
                            .dividedBy(INTERVAL));

    private final MetadataClient client;
    private final Set<VolumeId> unknown = ConcurrentHashMap.newKeySet();
    private volatile Map<VolumeId, VolumeSettings> current = new ConcurrentHashMap<>();
    private volatile Map<VolumeId, VolumeSettings> previous = Map.of();
    private long changes;
    private long polls;

    public SettingsCache(MetadataClient client) {
        this.client = client;
    }

    /**
     * Returns a thread-safe lookup that does not block. It runs {@code pollSoon} when it lacks a
     * current answer.
     */
    public Function<VolumeId, VolumeSettings> lookup(Runnable pollSoon) {
        return volume -> {
            VolumeSettings known = current.get(volume);
            if (known == null && unknown.add(volume)) {
                pollSoon.run();
            }
            return known != null ? known : previous.getOrDefault(volume, VolumeSettings.NONE);
        };
    }

    /** Asks the leader, unless no device has needed a setting. Called by one thread. */
    public void poll() {
        if (unknown.isEmpty() && current.isEmpty()) {
            if (++polls % POLLS_PER_EXPIRY == 0) {
                previous = Map.of();
            }
            return;
        }
        do {
            List<VolumeId> asked = unknown.stream().limit(MAX_PER_QUERY).toList();
            Answer.CompressedVolumes answer =
                    client.ask(new Query.ShowCompression(asked), Answer.CompressedVolumes.class);
            if (answer.changes() != changes
                    || (asked.isEmpty() && ++polls % POLLS_PER_EXPIRY == 0)) {
                changes = answer.changes();
                polls = 0;
                previous = current;
                current = new ConcurrentHashMap<>();
            }
            Map<VolumeId, VolumeSettings> found = new HashMap<>();
            answer.rows()
                    .forEach(row -> found.put(row.volume(), VolumeSettings.parse(row.settings())));
            answer.volumes()
                    .forEach(volume -> found.merge(volume, COMPRESSED, VolumeSettings::with));
            for (VolumeId volume : asked) {
                current.put(volume, found.getOrDefault(volume, VolumeSettings.NONE));
                unknown.remove(volume);
            }
        } while (!unknown.isEmpty());
    }
}
