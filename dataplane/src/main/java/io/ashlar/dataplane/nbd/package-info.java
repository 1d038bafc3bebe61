/**
 * The NBD server, through which clients such as qemu, libnbd and the Linux kernel attach volumes.
 *
 * <p>It implements the NBD specification (doc/proto.md in the NBD project) with fixed newstyle
 * negotiation and extended headers. {@code nbd.md} lists where this server makes a choice or
 * deviates from the specification. {@link io.ashlar.dataplane.nbd.protocol.Handshake} and {@link
 * io.ashlar.dataplane.nbd.Transmission} hold the protocol logic, and two channel handlers connect
 * them to sockets.
 */
@NullMarked
package io.ashlar.dataplane.nbd;

import org.jspecify.annotations.NullMarked;
