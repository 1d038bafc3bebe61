package io.ashlar.ops.backup;

import io.ashlar.common.api.Internal;
import java.util.List;

/**
 * The result of applying a retention.
 *
 * @param held the holds on the expired backups that were not deleted
 */
@Internal
public record PruneResult(Backups.Pruned pruned, List<Hold> held) {}
