/** The CSI Node service: attaches, formats, mounts and trims volumes on one machine. */
@Internal
@NullMarked
package io.ashlar.ops.csi.node;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
