package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;
import java.util.List;

/**
 * The result of transferring the leadership of the metadata group.
 *
 * @param leader the address of the leader
 * @param seconds the longest query latency during the transfer; 0 if the peer was already the
 *     leader
 * @param problems warnings about reduced fault tolerance
 */
public record LeadReport(String leader, double seconds, List<Warning> problems) implements Report {

    @Override
    public String text() {
        return (seconds == 0
                        ? leader + " is already the leader"
                        : "%s is the leader; queries waited at most %.2f s"
                                .formatted(leader, seconds))
                + Warning.text(problems);
    }
}
