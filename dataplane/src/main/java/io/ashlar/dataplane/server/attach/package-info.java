/** Finds the volumes and snapshots that NBD clients and NVMe hosts ask for, and attaches them. */
@Internal
@NullMarked
package io.ashlar.dataplane.server.attach;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
