/**
 * The rows of replication to another cluster, and the transitions of a group.
 * internals/replication.md has the protocol.
 */
@NullMarked
package io.ashlar.metadata.model.replication;

import org.jspecify.annotations.NullMarked;
