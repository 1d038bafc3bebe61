package io.ashlar.common.id;

import java.util.Optional;

/** The full name of a snapshot, {@code VOLUME@SNAPSHOT}. Neither part contains an {@code @}. */
public record SnapshotName(String volume, String snapshot) {

    /**
     * Parses a full snapshot name, or returns empty if it has no {@code @} and so names a volume.
     */
    public static Optional<SnapshotName> of(String name) {
        int at = name.indexOf('@');
        return at < 0
                ? Optional.empty()
                : Optional.of(new SnapshotName(name.substring(0, at), name.substring(at + 1)));
    }

    @Override
    public String toString() {
        return volume + "@" + snapshot;
    }
}
