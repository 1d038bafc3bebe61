/**
 * The bytes between data-plane servers (wire.md has the tables): frames, and a codec for each kind.
 */
@NullMarked
package io.ashlar.dataplane.net.wire;

import org.jspecify.annotations.NullMarked;
