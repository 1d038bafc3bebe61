/** The commands for backups, rewrites, sources and schedules. */
@NullMarked
package io.ashlar.ops.backup.cli;

import org.jspecify.annotations.NullMarked;
