/**
 * Event loops and their support: the Netty transport, buffer pools, thread lending, and detection
 * of stalls and closed sockets.
 *
 * <p>The transport is chosen once for the whole daemon, because a socket must use the same one as
 * its loop.
 */
@NullMarked
package io.ashlar.dataplane.loop;

import org.jspecify.annotations.NullMarked;
