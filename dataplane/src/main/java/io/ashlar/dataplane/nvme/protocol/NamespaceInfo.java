package io.ashlar.dataplane.nvme.protocol;

import io.ashlar.common.id.PublicationNqn;
import java.util.UUID;

/**
 * What a host is told about the only namespace of a subsystem.
 *
 * @param blockBytes the logical block size, 512 or 4096
 */
public record NamespaceInfo(
        PublicationNqn subsystem, UUID uuid, long sizeBytes, int blockBytes, boolean readOnly) {}
