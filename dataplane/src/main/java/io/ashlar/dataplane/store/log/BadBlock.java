package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;

/**
 * A block that does not match its checksum.
 *
 * @param mirror the mirror that holds the block
 * @param block the block number in the extent
 * @param seq the sequence number of the change whose data the block should hold
 */
public record BadBlock(MirrorId mirror, long block, long seq) {}
