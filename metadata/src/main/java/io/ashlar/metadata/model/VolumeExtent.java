package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;

/**
 * An extent and its volume: the value of the index of mirrors by device.
 *
 * @param wanted the number of mirrors that the volume's policy requires
 */
public record VolumeExtent(VolumeId volume, ExtentId extent, int wanted) {}
