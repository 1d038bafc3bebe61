/** Publishes volumes to nodes, and defines the context that the controller passes to a node. */
@Internal
@NullMarked
package io.ashlar.ops.csi.publish;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
