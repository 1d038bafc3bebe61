/**
 * Replication to another cluster. {@code GroupWorker} and {@code PointCopy} make all decisions, and
 * reach the outside only through the metadata client, {@code RemoteCluster} and {@code
 * ReplicaVolumes}, so a simulation can run them. internals/replication.md has the protocol.
 */
@NullMarked
package io.ashlar.ops.replication;

import org.jspecify.annotations.NullMarked;
