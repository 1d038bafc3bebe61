package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.VolumeId;

/** A volume that shows hosts the identity of another. */
@Internal
public record IdentityRow(VolumeId volume, DiskIdentity identity) {}
