package io.ashlar.metadata.api;

import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import java.util.Optional;

/**
 * Selects the volumes for a query, in the order of their names.
 *
 * @param prefix the prefix that the names must have
 * @param state the state that the volumes must be in; empty for any state
 * @param after the name after which the selection starts; no volume needs to have this name
 * @param most the maximum number of volumes; 0 for no limit
 */
public record VolumeSelection(String prefix, Optional<VolumeState> state, String after, int most) {

    /** All volumes. */
    public static final VolumeSelection ALL = new VolumeSelection("", Optional.empty(), "", 0);

    /**
     * Selects the first volume whose name starts with {@code name}: the volume of that name, if it
     * exists.
     */
    public static VolumeSelection named(String name) {
        return new VolumeSelection(name, Optional.empty(), "", 1);
    }

    /** Returns the same selection, limited to {@code count} volumes after {@code name}. */
    public VolumeSelection after(String name, int count) {
        return new VolumeSelection(prefix, state, name, count);
    }

    /**
     * Returns whether a volume matches, ignoring the limit on their number.
     *
     * @param health the volume's health, if it is known
     */
    public boolean has(VolumeRow volume, Optional<VolumeHealth> health) {
        return volume.name().startsWith(prefix)
                && volume.name().compareTo(after) > 0
                && (state.isEmpty()
                        || health.map(h -> h.state(volume.policy().mirrors())).equals(state));
    }
}
