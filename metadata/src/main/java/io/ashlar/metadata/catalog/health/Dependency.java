package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.model.VolumeFault;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of something that several volumes need: a parent snapshot, or a master key.
 *
 * @param margin empty if it is unknown, or if the thing is missing already
 */
record Dependency(List<VolumeFault> faults, Optional<Margin> margin) {

    static final Dependency NONE = new Dependency(List.of(), Optional.of(Margin.UNLIMITED));

    static Dependency of(VolumeFault fault) {
        return new Dependency(List.of(fault), Optional.empty());
    }

    static Dependency of(Margin margin) {
        return new Dependency(List.of(), Optional.of(margin));
    }

    Dependency and(Dependency other) {
        return new Dependency(
                Stream.concat(faults.stream(), other.faults.stream()).distinct().toList(),
                margin.flatMap(own -> other.margin.map(own::min)));
    }
}
