/**
 * The actions that back up and restore a cluster's volumes. The backup store itself is in {@code
 * io.ashlar.ops.backup}.
 */
@NullMarked
package io.ashlar.ops.action.backup;

import org.jspecify.annotations.NullMarked;
