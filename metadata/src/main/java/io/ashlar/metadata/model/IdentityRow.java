package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;

/** A volume that shows hosts the identity of another. */
public record IdentityRow(VolumeId volume, DiskIdentity identity) {}
