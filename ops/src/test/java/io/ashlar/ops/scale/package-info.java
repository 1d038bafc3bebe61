/** What {@code ops/bench/scale} runs: many volumes, servers and clients on real processes. */
@NullMarked
package io.ashlar.ops.scale;

import org.jspecify.annotations.NullMarked;
