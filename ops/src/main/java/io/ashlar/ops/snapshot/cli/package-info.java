/** The commands for snapshots. */
@NullMarked
package io.ashlar.ops.snapshot.cli;

import org.jspecify.annotations.NullMarked;
