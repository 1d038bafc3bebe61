/** The commands for machines, servers, devices and the metadata group. */
@NullMarked
package io.ashlar.ops.machine.cli;

import org.jspecify.annotations.NullMarked;
