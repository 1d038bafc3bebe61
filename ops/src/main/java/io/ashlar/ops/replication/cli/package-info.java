/** The commands for replication to another cluster. */
@NullMarked
package io.ashlar.ops.replication.cli;

import org.jspecify.annotations.NullMarked;
