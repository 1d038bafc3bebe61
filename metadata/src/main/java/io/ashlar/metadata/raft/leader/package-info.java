/**
 * The periodic tasks that {@code LeaderDuties} runs on its polling thread: proposing the leader's
 * own commands, probing silent storage servers, querying the peers' releases, moving leadership
 * away from a slow disk, and logging changes in the group. Their state is in memory only, and a new
 * leader rebuilds it.
 */
@NullMarked
package io.ashlar.metadata.raft.leader;

import org.jspecify.annotations.NullMarked;
