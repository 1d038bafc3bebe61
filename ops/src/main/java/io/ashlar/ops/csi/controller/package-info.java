/** The CSI controller's calls for volumes, snapshots and replication. */
@Internal
@NullMarked
package io.ashlar.ops.csi.controller;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
