/**
 * The building blocks of {@code RaftMetadataClient}. They find the leader, enforce deadlines, back
 * off between retries, limit and batch calls, and stream heartbeats. They also record the newest
 * log entry that a storage server has seen, to detect a rolled-back group. Calls block the caller's
 * thread. This package does not depend on the code that runs a metadata peer.
 */
@NullMarked
package io.ashlar.metadata.raft.client;

import org.jspecify.annotations.NullMarked;
