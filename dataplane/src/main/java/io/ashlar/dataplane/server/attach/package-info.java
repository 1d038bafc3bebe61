/** Finds the volumes and snapshots that NBD clients and NVMe hosts ask for, and attaches them. */
@NullMarked
package io.ashlar.dataplane.server.attach;

import org.jspecify.annotations.NullMarked;
