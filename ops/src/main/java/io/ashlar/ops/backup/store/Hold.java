package io.ashlar.ops.backup.store;

import java.time.Instant;
import java.util.UUID;

/**
 * Describes a hold, which keeps a backup from being deleted until the hold is released.
 *
 * @param backup the name of the held backup
 * @param owner what needs the backup, as text for the operator
 * @param since when the hold was stored, by the store's clock
 * @param active whether the owner has sent a heartbeat recently. A hold without heartbeats protects
 *     its backup all the same, because its owner may be resumed
 */
public record Hold(
        UUID id, String volume, String backup, String owner, Instant since, boolean active) {

    /** Says who holds the backup, and how the hold ends. */
    String description(Environment environment) {
        String holder = "backup '%s@%s' is held by %s".formatted(volume, backup, owner);
        return active
                ? holder + ", which still sends heartbeats: wait until it ends"
                : "%s, which sends no heartbeats: finish or undo that, or run %s"
                        .formatted(holder, environment.releaseCommand(id));
    }
}
