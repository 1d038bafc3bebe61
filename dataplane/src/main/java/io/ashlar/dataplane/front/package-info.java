/**
 * What the front ends, NBD and NVMe, have in common: listening sockets, limits on the requests and
 * bytes in flight, fairness between volumes, the send queue, and client metrics.
 *
 * <p>All clients of a server share one {@link io.ashlar.dataplane.front.ClientResources}, whichever
 * protocol they speak. Each connection draws on it through a {@link
 * io.ashlar.dataplane.front.ConnectionFlow}. This package knows no protocol.
 */
@NullMarked
package io.ashlar.dataplane.front;

import org.jspecify.annotations.NullMarked;
