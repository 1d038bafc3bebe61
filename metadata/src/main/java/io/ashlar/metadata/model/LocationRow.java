package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;

/**
 * A row of the locations table, which maps a logical mirror id to a server and device.
 *
 * @param mirror the key
 * @param extent the extent that the mirror is a copy of
 * @param server the server that stores the mirror
 * @param device the device on that server
 */
public record LocationRow(MirrorId mirror, ExtentId extent, ServerId server, DeviceId device) {}
