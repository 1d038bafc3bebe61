package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.PublicationNqn;
import java.util.List;

/**
 * A volume or snapshot that is published to an NVMe host.
 *
 * @param ports up to three servers through which the host should connect, best first
 */
@Internal
public record PublishedSubsystem(PublicationNqn nqn, List<NvmePort> ports) {

    /** Copies the list. */
    public PublishedSubsystem {
        ports = List.copyOf(ports);
    }
}
