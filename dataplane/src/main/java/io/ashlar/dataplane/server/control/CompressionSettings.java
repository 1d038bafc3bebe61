package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Caches which of the volumes on this server are compressed. The devices ask it, and {@link #poll}
 * then asks the leader about the volumes that were unknown. While the leader cannot be reached, its
 * last answers stay in force.
 */
public final class CompressionSettings {

    /** The longest delay until a changed setting is noticed. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final int MAX_PER_QUERY = 1000;

    /** After this many polls, the volumes that no device asks about any more are forgotten. */
    private static final int POLLS_PER_EXPIRY = 720;

    private final MetadataClient client;
    private final Set<VolumeId> unknown = ConcurrentHashMap.newKeySet();
    private volatile Map<VolumeId, Boolean> current = new ConcurrentHashMap<>();
    private volatile Map<VolumeId, Boolean> previous = Map.of();
    private long changes;
    private long polls;

    public CompressionSettings(MetadataClient client) {
        this.client = client;
    }

    /**
     * Returns a thread-safe test that does not block. It runs {@code pollSoon} when it lacks a
     * current answer.
     */
    public Predicate<VolumeId> selector(Runnable pollSoon) {
        return volume -> {
            Boolean known = current.get(volume);
            if (known == null && unknown.add(volume)) {
                pollSoon.run();
            }
            return known != null ? known : previous.getOrDefault(volume, false);
        };
    }

    /** Asks the leader, unless no device has needed a setting. Called by one thread. */
    public void poll() {
        if (unknown.isEmpty() && current.isEmpty()) {
            return;
        }
        do {
            List<VolumeId> asked = unknown.stream().limit(MAX_PER_QUERY).toList();
            Answer.CompressedVolumes answer =
                    Rejections.ifSupported(() ->
                                    Rejections.expect(
                                            client.ask(new Query.ShowCompression(asked)),
                                            Answer.CompressedVolumes.class))
                            .orElseGet(() -> new Answer.CompressedVolumes(-1, List.of()));
            if (answer.changes() != changes
                    || (asked.isEmpty() && ++polls % POLLS_PER_EXPIRY == 0)) {
                changes = answer.changes();
                previous = current;
                current = new ConcurrentHashMap<>();
            }
            Set<VolumeId> compressed = Set.copyOf(answer.volumes());
            for (VolumeId volume : asked) {
                current.put(volume, compressed.contains(volume));
                unknown.remove(volume);
            }
        } while (!unknown.isEmpty());
    }
}
