/**
 * The metadata group: a Raft group, built on Apache Ratis, that replicates the mapping tables.
 * {@link io.ashlar.metadata.raft.MetadataPeer} runs a peer, and {@link
 * io.ashlar.metadata.raft.RaftMetadataClient} talks to the leader. The other public types
 * configure, inspect and recover a group. The subpackages are internal and never depend on this
 * package. No code outside this package and its subpackages imports Ratis.
 */
@NullMarked
package io.ashlar.metadata.raft;

import org.jspecify.annotations.NullMarked;
