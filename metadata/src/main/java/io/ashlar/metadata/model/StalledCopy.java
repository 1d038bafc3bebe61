package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import java.time.Duration;
import java.util.Optional;

/**
 * A copy that has made no progress for {@link #LIMIT}, although its devices are reachable and it
 * waits neither for space nor for its turn.
 *
 * @param target the mirror of a repair, resync or move; empty for a flatten
 */
public record StalledCopy(VolumeId volume, Optional<MirrorId> target) {
    /** Longer than a resync waits for a slow mirror or for a retiring one. */
    public static final Duration LIMIT = Duration.ofMinutes(15);
}
