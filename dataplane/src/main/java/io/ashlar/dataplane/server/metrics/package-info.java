/** Samples a server's volumes, devices and event loops for its metrics and heartbeats. */
@Internal
@NullMarked
package io.ashlar.dataplane.server.metrics;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
