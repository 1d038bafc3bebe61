package io.ashlar.ops.attach;

import java.time.Duration;

/**
 * The configuration of a kernel NBD device.
 *
 * @param identity the backend identifier; the driver accepts a new connection only with the same
 *     one
 * @param bytes the size of the device
 * @param flags the transmission flags that the server sent
 * @param requestLimit the timeout after which a request is resent on another connection and its own
 *     connection counts as dead; whole seconds, at least one
 * @param deadLimit how long requests wait while there is no connection before they fail
 */
record DeviceSettings(
        String identity, long bytes, int flags, Duration requestLimit, Duration deadLimit) {}
