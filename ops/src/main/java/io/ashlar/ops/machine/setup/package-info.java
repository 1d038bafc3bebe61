/**
 * Sets up a machine, for {@code ashlar init} and {@code ashlar join}. All checks come before the
 * first change. Each later step finds out whether it is done, so an interrupted command can be
 * repeated. No step deletes data or replaces a configuration file.
 */
@NullMarked
package io.ashlar.ops.machine.setup;

import org.jspecify.annotations.NullMarked;
