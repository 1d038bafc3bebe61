package io.ashlar.common.id;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The NVMe qualified name (NQN) of the subsystem that exports a volume or one of its snapshots. It
 * contains ids and no names, because names are reused. Hosts store it, so its form never changes.
 */
public record SubsystemNqn(ClusterId cluster, VolumeId volume, Optional<SnapshotId> snapshot) {

    private static final String PREFIX = "nqn.2026-12.io.ashlar:";
    private static final String NUMBER = "([1-9][0-9]{0,17})";
    private static final Pattern FORM =
            Pattern.compile(
                    Pattern.quote(PREFIX)
                            + "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):"
                            + NUMBER
                            + "(?::"
                            + NUMBER
                            + ")?");

    /** Parses the output of {@link #toString}, or returns empty if the text has another form. */
    public static Optional<SubsystemNqn> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new SubsystemNqn(
                        ClusterId.parse(parts.group(1)),
                        new VolumeId(Long.parseLong(parts.group(2))),
                        Optional.ofNullable(parts.group(3))
                                .map(id -> new SnapshotId(Long.parseLong(id)))));
    }

    /**
     * Returns the UUID of the subsystem's namespace. It is the same on every server, and differs
     * between a volume, its snapshots and its clones.
     */
    public UUID namespaceUuid() {
        return UUID.nameUUIDFromBytes(toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Formats the name as {@code nqn.2026-12.io.ashlar:CLUSTER:VOLUME[:SNAPSHOT]}. */
    @Override
    public String toString() {
        return PREFIX + cluster + ":" + volume.value() + snapshot.map(id -> ":" + id).orElse("");
    }
}
