package io.ashlar.metadata.codec;

import io.ashlar.common.id.ClusterId;

/**
 * Identifies one committed entry of a cluster's metadata log.
 *
 * @param checksum the CRC-32C of the entry's content. Term and index alone are not enough, because
 *     a group that was rolled back reuses them for other entries
 */
public record LogMark(ClusterId cluster, long term, long index, int checksum) {}
