/** Samples a server's volumes, devices and event loops for its metrics and heartbeats. */
@NullMarked
package io.ashlar.dataplane.server.metrics;

import org.jspecify.annotations.NullMarked;
