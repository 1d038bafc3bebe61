package io.ashlar.metadata.codec;

import io.ashlar.common.id.ClusterId;

/**
 * Identifies one committed entry of a cluster's metadata log.
 *
 * @param checksum CRC-32C of its content: a group that was rolled back uses terms and indexes again
 */
public record LogMark(ClusterId cluster, long term, long index, int checksum) {}
