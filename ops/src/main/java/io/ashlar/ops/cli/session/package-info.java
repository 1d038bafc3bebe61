/**
 * The infrastructure that all {@code ashlar} subcommands use: the connection to the metadata group,
 * the output format and the terminal. This package prints results, warnings, progress and errors,
 * and prompts for confirmation. If the metadata group cannot answer, its client fails early and
 * reports the reason.
 */
@NullMarked
package io.ashlar.ops.cli.session;

import org.jspecify.annotations.NullMarked;
