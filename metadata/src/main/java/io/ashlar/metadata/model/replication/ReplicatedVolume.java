package io.ashlar.metadata.model.replication;

/**
 * A volume's entry in the index of replication groups.
 *
 * @param fencedIn the last epoch that may admit a writer from before the group's latest fence
 * @param idleEpoch the last epoch whose coordinator has reported its end
 * @param idleSeqs the sum of the extents' last sequence numbers in that epoch
 */
public record ReplicatedVolume(String group, long fencedIn, long idleEpoch, long idleSeqs) {}
