/** The commands for the machines that use volumes. */
@NullMarked
package io.ashlar.ops.host.cli;

import org.jspecify.annotations.NullMarked;
