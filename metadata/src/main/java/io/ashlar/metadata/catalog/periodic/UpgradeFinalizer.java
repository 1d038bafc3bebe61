package io.ashlar.metadata.catalog.periodic;

import io.ashlar.common.time.Timeouts;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.VersionRule;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Finalizes an upgrade a week after its last process was upgraded. Until then nothing new may be
 * stored, so the time is kept in memory, and a new leader waits a whole week again. Not
 * thread-safe.
 */
public final class UpgradeFinalizer {

    public static final Duration DELAY = Timeouts.configured("finalize", Duration.ofDays(7));

    /** When all processes were first seen with this release. */
    private OptionalLong upgradedAt = OptionalLong.empty();

    /**
     * Forgets the time: the upgrade may have been rolled back while another peer was the leader.
     */
    public void restart() {
        upgradedAt = OptionalLong.empty();
    }

    /** Returns the commands to propose now. The time is that of a monotonic clock. */
    public List<Command> due(TablesView tables, LeaderView leader, long nowNanos) {
        if (tables.version() == ClusterVersion.LATEST) {
            return List.of();
        }
        VersionRule.Obstacles obstacles = VersionRule.obstacles(tables, leader);
        if (!obstacles.outdated().isEmpty()) {
            restart();
        } else if (obstacles.unreachable().isEmpty()) {
            upgradedAt = OptionalLong.of(upgradedAt.orElse(nowNanos));
            if (nowNanos - upgradedAt.orElseThrow() >= DELAY.toNanos()) {
                return List.of(new Command.FinalizeUpgrade(false));
            }
        }
        return List.of();
    }
}
