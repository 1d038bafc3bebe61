/** The actions on servers and devices: maintenance, retirement, moves and capacity. */
@Internal
@NullMarked
package io.ashlar.ops.action.server;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
