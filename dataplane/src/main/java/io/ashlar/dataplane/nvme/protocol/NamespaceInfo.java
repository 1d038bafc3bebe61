package io.ashlar.dataplane.nvme.protocol;

import io.ashlar.common.id.PublicationNqn;

/**
 * What a host is told about the only namespace of a subsystem.
 *
 * @param blockBytes the logical block size, 512 or 4096
 */
public record NamespaceInfo(
        PublicationNqn subsystem, long sizeBytes, int blockBytes, boolean readOnly) {}
