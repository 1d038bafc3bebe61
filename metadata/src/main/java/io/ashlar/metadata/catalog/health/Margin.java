package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.FailureTolerance;
import java.util.HashSet;
import java.util.Set;

/**
 * How many machines may fail before something that a volume needs is lost.
 *
 * @param critical the servers whose failure alone would lose it; empty unless {@code failures} is 0
 */
record Margin(int failures, FailureTolerance.Limit limit, Set<ServerId> critical) {

    /** The margin of something that no failure of servers can take away. */
    static final Margin UNLIMITED =
            new Margin(Integer.MAX_VALUE, FailureTolerance.Limit.MIRRORS, Set.of());

    /** Returns the smaller margin. Of two equal ones, it keeps the critical servers of both. */
    Margin min(Margin other) {
        if (other.failures != failures) {
            return other.failures < failures ? other : this;
        }
        if (critical.containsAll(other.critical)) {
            return this;
        }
        Set<ServerId> both = new HashSet<>(critical);
        both.addAll(other.critical);
        return new Margin(
                failures, other.limit == limit ? limit : FailureTolerance.Limit.SEVERAL, both);
    }
}
