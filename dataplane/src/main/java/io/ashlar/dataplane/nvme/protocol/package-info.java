/**
 * The NVMe over TCP protocol as pure parsers, encoders and state machines, without sockets, threads
 * or clocks.
 *
 * <p>It follows the NVMe Base Specification 1.4, NVMe over Fabrics 1.1 and the NVMe/TCP Transport
 * Specification. Comments name fields by the specifications' abbreviations. All numbers on the wire
 * are little-endian.
 */
@NullMarked
package io.ashlar.dataplane.nvme.protocol;

import org.jspecify.annotations.NullMarked;
