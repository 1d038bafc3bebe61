package io.ashlar.metadata.codec;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.DeletionSettings;
import java.util.Optional;

/** The values in the {@link Samples} that concern deletion. */
final class DeletionSamples {

    static final DeletionSettings SETTINGS =
            new DeletionSettings(Optional.of(new Period(3600)), true);

    private DeletionSamples() {}
}
