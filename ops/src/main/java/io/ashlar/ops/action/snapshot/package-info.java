/** The actions that take, hold, compare and delete snapshots. */
@NullMarked
package io.ashlar.ops.action.snapshot;

import org.jspecify.annotations.NullMarked;
