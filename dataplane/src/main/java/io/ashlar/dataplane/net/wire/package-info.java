/**
 * The wire format between storage servers: frames, and a codec for each group of messages. The byte
 * layout is in wire.md. Nothing here does I/O.
 */
@NullMarked
package io.ashlar.dataplane.net.wire;

import org.jspecify.annotations.NullMarked;
