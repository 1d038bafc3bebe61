/**
 * Event loops and their support: the Netty transport, buffer pools, a loop that can run short disk
 * calls on its own thread, and the detection of stalled loops and closed sockets.
 *
 * <p>The transport is chosen once for the whole daemon, because a socket must use the same
 * transport as its loop.
 */
@NullMarked
package io.ashlar.dataplane.loop;

import org.jspecify.annotations.NullMarked;
