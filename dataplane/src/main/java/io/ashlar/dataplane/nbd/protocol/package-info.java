/**
 * The NBD protocol without I/O: the encoding of options, requests and replies, request validation,
 * and the handshake state machine.
 *
 * <p>Nothing here uses a channel, an event loop or a clock. The parent package connects it to
 * sockets.
 */
@NullMarked
package io.ashlar.dataplane.nbd.protocol;

import org.jspecify.annotations.NullMarked;
