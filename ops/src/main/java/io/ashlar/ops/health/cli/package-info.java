/** The commands for health, events and notifications. */
@NullMarked
package io.ashlar.ops.health.cli;

import org.jspecify.annotations.NullMarked;
