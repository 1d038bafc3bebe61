/**
 * The parts of {@code RaftMetadataClient}: finding the leader, deadlines, retry backoff, the limit
 * on calls in flight, request batching, the heartbeat stream, and the record by which a storage
 * server detects a rolled-back group. Calls block the caller's thread. This package depends on none
 * of the peer's code.
 */
@Internal
@NullMarked
package io.ashlar.metadata.raft.client;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
