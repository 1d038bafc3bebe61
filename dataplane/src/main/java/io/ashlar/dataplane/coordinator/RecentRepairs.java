package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The latest repairs of an extent. A read that finds a bad block has its page scrubbed, so both may
 * repair the same damage. Logs and metrics count it once.
 */
final class RecentRepairs {

    /** After this time, a repair of the same version means that it was damaged again. */
    private static final long WINDOW_NANOS = Duration.ofSeconds(5).toNanos();

    private record Version(MirrorId mirror, long block, long seq) {}

    private final SequencedMap<Version, Long> times = new LinkedHashMap<>();

    /** Records a repair, and returns false if it repeats a recent one. */
    boolean add(MirrorId mirror, long block, long seq, long now) {
        while (times.size() > Blocks.PER_PAGE
                || (!times.isEmpty() && now - times.firstEntry().getValue() >= WINDOW_NANOS)) {
            times.pollFirstEntry();
        }
        return times.putIfAbsent(new Version(mirror, block, seq), now) == null;
    }
}
