/**
 * The read-only web console. It runs as a separate process, so the daemons need no HTTP port for
 * it. The JSON that it serves consists of the command line's reports.
 */
@NullMarked
package io.ashlar.ops.console;

import org.jspecify.annotations.NullMarked;
