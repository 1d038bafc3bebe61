package io.ashlar.metadata.model;

import io.ashlar.common.id.PublicationNqn;
import java.util.List;

/**
 * A volume or snapshot that is published to an NVMe host.
 *
 * @param ports up to three servers through which the host should connect, best first
 * @param requiresAuthentication whether the publication does
 */
public record PublishedSubsystem(
        PublicationNqn nqn, List<NvmePort> ports, boolean requiresAuthentication) {

    /** Copies the list. */
    public PublishedSubsystem {
        ports = List.copyOf(ports);
    }
}
