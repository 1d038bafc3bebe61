/** The actions that take, hold, compare and delete snapshots. */
@Internal
@NullMarked
package io.ashlar.ops.action.snapshot;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
