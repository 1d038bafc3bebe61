/**
 * The rows of replication to another cluster, and the transitions of a group.
 * internals/replication.md has the protocol.
 */
@Internal
@NullMarked
package io.ashlar.metadata.model.replication;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
