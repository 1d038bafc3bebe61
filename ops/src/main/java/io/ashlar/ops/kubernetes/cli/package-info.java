/** The commands for the CSI driver and its companions. */
@NullMarked
package io.ashlar.ops.kubernetes.cli;

import org.jspecify.annotations.NullMarked;
