/** The actions that take, hold, read, compare and delete snapshots, and their reports. */
@NullMarked
package io.ashlar.ops.snapshot;

import org.jspecify.annotations.NullMarked;
