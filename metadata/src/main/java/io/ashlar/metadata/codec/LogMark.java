package io.ashlar.metadata.codec;

import io.ashlar.common.id.ClusterId;

/**
 * Identifies one committed entry of a cluster's metadata log.
 *
 * @param checksum the CRC-32C of its content, because a rolled-back group reuses terms and indexes
 */
public record LogMark(ClusterId cluster, long term, long index, int checksum) {}
