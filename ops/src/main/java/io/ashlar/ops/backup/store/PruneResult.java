package io.ashlar.ops.backup.store;

import java.util.List;

/**
 * The result of applying a retention.
 *
 * @param held the holds on the expired backups that were not deleted
 */
public record PruneResult(Backups.Pruned pruned, List<Hold> held) {}
