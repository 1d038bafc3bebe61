/**
 * The NBD protocol without a connection: the bytes of options, requests and replies, the rules that
 * a request must meet, and the handshake as a state machine.
 *
 * <p>Nothing here knows a channel, a loop or a clock. The package above connects it to sockets.
 */
@NullMarked
package io.ashlar.dataplane.nbd.protocol;

import org.jspecify.annotations.NullMarked;
