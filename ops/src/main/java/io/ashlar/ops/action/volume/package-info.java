/** The actions that create, change, publish, delete and recover volumes. */
@Internal
@NullMarked
package io.ashlar.ops.action.volume;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
