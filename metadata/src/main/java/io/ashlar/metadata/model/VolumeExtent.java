package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;

/**
 * The value type of the index of mirrors by device. It names the extent and the volume that a
 * mirror belongs to.
 *
 * @param wanted the number of mirrors that the volume's policy requires
 */
public record VolumeExtent(VolumeId volume, ExtentId extent, int wanted) {}
