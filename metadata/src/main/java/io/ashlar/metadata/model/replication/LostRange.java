package io.ashlar.metadata.model.replication;

import io.ashlar.common.id.VolumeId;

/** Bytes of a volume or of its snapshot that no reachable mirror can read. */
public record LostRange(VolumeId volume, long offset, long length) {}
