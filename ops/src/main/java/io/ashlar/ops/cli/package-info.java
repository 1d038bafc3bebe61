/**
 * The {@code ashlar} command line, built on picocli. Most commands are in their subject's package,
 * such as {@code volume.cli}. A command parses its options, queries the metadata group or calls an
 * action, and passes the resulting report to {@link io.ashlar.ops.cli.session.Session} for
 * printing.
 *
 * <p>The exit code is 0 for success, 1 for a refusal or failure, and 2 for wrong usage. An error is
 * one line that names the object and the remedy.
 */
@NullMarked
package io.ashlar.ops.cli;

import org.jspecify.annotations.NullMarked;
