/** The commands for volumes. */
@NullMarked
package io.ashlar.ops.volume.cli;

import org.jspecify.annotations.NullMarked;
