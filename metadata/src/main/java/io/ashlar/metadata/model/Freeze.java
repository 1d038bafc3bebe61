package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import java.util.UUID;

/**
 * A request to a volume's owner to freeze it for a snapshot.
 *
 * @param boot the boot id of the owner's machine
 * @param export the owner's grant, under the volume's present name
 * @param group the first of the snapshots that are taken at the same instant
 */
public record Freeze(
        UUID boot, String export, VolumeId volume, SnapshotId snapshot, SnapshotId group) {}
