package io.ashlar.ops.volume;

import io.ashlar.metadata.model.VolumeView;
import java.util.Optional;

/** Tells the user that a new volume has fewer mirrors than its policy, because servers are down. */
public final class InitialCopies {

    private InitialCopies() {}

    /** Returns the warning for a volume that was just created or grown. */
    public static Optional<String> warning(VolumeView view) {
        int wanted = view.volume().policy().mirrors();
        int placed =
                view.extents().stream()
                        .mapToInt(extent -> extent.mirrors().size())
                        .min()
                        .orElse(wanted);
        return placed >= wanted
                ? Optional.empty()
                : Optional.of(
                        "volume '%s' starts with %s of its %s mirrors, because too few servers are available; it is degraded until they return"
                                .formatted(view.volume().name(), placed, wanted));
    }
}
