/**
 * Freezes the file systems on this machine's volumes for snapshots (protocol.md, "Freezes"). The
 * cluster only says which volume and when; what is run is this machine's own choice.
 */
@NullMarked
package io.ashlar.ops.host.freeze;

import org.jspecify.annotations.NullMarked;
