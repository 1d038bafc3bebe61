/**
 * Definitions on which metadata peers and their clients must agree: the Raft ids, the generation
 * bits of a term, the gRPC method and headers of the heartbeat stream, and the client and TLS
 * settings. Most of them are part of the wire or disk format, so they must stay compatible with
 * earlier releases.
 */
@NullMarked
package io.ashlar.metadata.raft.protocol;

import org.jspecify.annotations.NullMarked;
