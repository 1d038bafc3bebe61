package io.ashlar.ops.report;

import io.ashlar.metadata.model.Problem;
import java.util.List;

/**
 * Who leads the metadata group now.
 *
 * @param leader where it listens
 * @param seconds the longest that the group let a question wait meanwhile; 0 if it led before
 * @param problems what the group does not bear now
 */
public record LeadReport(String leader, double seconds, List<Warning> problems) implements Report {

    /** With what the group says of itself. */
    public static LeadReport of(String leader, double seconds, List<Problem> problems) {
        return new LeadReport(leader, seconds, Warning.of(problems));
    }

    @Override
    public String text() {
        return (seconds == 0
                        ? leader + " is already the leader"
                        : "%s is the leader; queries waited at most %.2f s"
                                .formatted(leader, seconds))
                + Warning.text(problems);
    }
}
