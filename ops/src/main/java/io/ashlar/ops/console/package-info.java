/**
 * The web console's files and data, which each API instance serves, and the read-only server of
 * {@code ashlar console}. The data consists of the command line's reports.
 */
@NullMarked
package io.ashlar.ops.console;

import org.jspecify.annotations.NullMarked;
