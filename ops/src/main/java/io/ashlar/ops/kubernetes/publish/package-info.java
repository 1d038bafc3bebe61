/** Publishes volumes to nodes, and defines the context that the controller passes to a node. */
@NullMarked
package io.ashlar.ops.kubernetes.publish;

import org.jspecify.annotations.NullMarked;
