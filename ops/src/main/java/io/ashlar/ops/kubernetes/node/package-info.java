/** The CSI Node service: attaches, formats, mounts and trims volumes on one machine. */
@NullMarked
package io.ashlar.ops.kubernetes.node;

import org.jspecify.annotations.NullMarked;
