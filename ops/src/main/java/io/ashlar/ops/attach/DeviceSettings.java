package io.ashlar.ops.attach;

import java.time.Duration;

/**
 * The configuration of a kernel NBD device.
 *
 * @param identity the backend identifier; the driver accepts a new connection only if the request
 *     has the same identifier
 * @param bytes the size of the device
 * @param flags the transmission flags that the server sent
 * @param requestLimit the timeout after which the driver marks a request's connection as dead and
 *     resends the request on another one, in whole seconds; at least 1 s
 * @param deadLimit the timeout after which requests fail if the device has no connection
 */
record DeviceSettings(
        String identity, long bytes, int flags, Duration requestLimit, Duration deadLimit) {}
