/**
 * Configuration files for the daemons and the command line. A file holds the same options as the
 * command line, one {@code NAME = VALUE} per line, and picocli's parsers validate both. This
 * package reads and checks such files, and generates the initial ones for a host.
 */
@NullMarked
package io.ashlar.ops.cli.config;

import org.jspecify.annotations.NullMarked;
