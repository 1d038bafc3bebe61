package io.ashlar.ops.volume;

import io.ashlar.common.config.Machine;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.model.VolumeView;
import java.util.Optional;

/** Applies a host's volume patterns to NVMe, where access comes from publications. */
public final class HostRights {

    private HostRights() {}

    /**
     * Ends the host's publications of volumes that it may not use, and of their snapshots. Call it
     * after the patterns are stored, so that no such publication is added meanwhile. It can be
     * repeated.
     */
    public static void endForbiddenPublications(MetadataClient metadata, Machine host) {
        String nqn = MachineNqn.of(host.name());
        for (PublishedSubsystem published :
                metadata.ask(new Query.ListPublished(nqn), Answer.Published.class).subsystems()) {
            SubsystemNqn subsystem = published.nqn().base();
            metadata.findView(new Query.ReadVolume(subsystem.volume()))
                    .filter(view -> !host.mayUse(view.volume().name()))
                    .flatMap(view -> target(view, subsystem))
                    .ifPresent(name -> new VolumePublication(metadata, name).fence(nqn));
        }
    }

    private static Optional<String> target(VolumeView view, SubsystemNqn subsystem) {
        String volume = view.volume().name();
        return subsystem.snapshot().isEmpty()
                ? Optional.of(volume)
                : view.snapshots().stream()
                        .filter(row -> row.id().equals(subsystem.snapshot().get()))
                        .findFirst()
                        .map(row -> new SnapshotName(volume, row.name()).toString());
    }
}
