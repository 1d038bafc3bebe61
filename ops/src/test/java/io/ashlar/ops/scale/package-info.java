/**
 * The benchmark behind {@code ops/bench/scale}: many volumes, servers and clients on real
 * processes.
 */
@NullMarked
package io.ashlar.ops.scale;

import org.jspecify.annotations.NullMarked;
