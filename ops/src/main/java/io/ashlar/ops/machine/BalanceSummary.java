package io.ashlar.ops.machine;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.report.Count;
import java.util.Optional;

/**
 * The state of the balancer, as {@code status}, {@code balance} and {@code explain} show it.
 *
 * @param state "off", "paused", "moving", "uneven" or "balanced"
 * @param pause why it is paused; empty if it is not
 * @param spreadPercent the largest difference in fill between two devices of one class, in
 *     percentage points
 * @param moves the number of moves in progress, including those that an operator requested
 * @param leftBytes the bytes that those moves have yet to copy
 */
public record BalanceSummary(
        String state, String pause, double spreadPercent, int moves, long leftBytes) {

    /** The balancer leaves smaller differences in fill alone. */
    private static final double TOLERANCE_PERCENT = 10;

    /**
     * Asks for the balancer's state. The result is empty if the metadata leader runs a version
     * without one.
     */
    public static Optional<Answer.Balance> ask(MetadataClient metadata) {
        return metadata.ask(new Query.ShowBalance(false)) instanceof Answer.Balance balance
                ? Optional.of(balance)
                : Optional.empty();
    }

    /** Summarizes the metadata group's answer. */
    public static BalanceSummary of(Answer.Balance balance) {
        return new BalanceSummary(
                state(balance),
                balance.enabled() ? balance.pause() : "",
                Math.round(balance.spread() * 1000) / 10.0,
                balance.running().size(),
                balance.running().stream()
                        .mapToLong(move -> move.bytes() - move.copiedBytes())
                        .sum());
    }

    private static String state(Answer.Balance balance) {
        if (!balance.enabled()) {
            return "off";
        }
        if (!balance.pause().isEmpty()) {
            return "paused";
        }
        if (!balance.running().isEmpty()) {
            return "moving";
        }
        return balance.spread() * 100 > TOLERANCE_PERCENT ? "uneven" : "balanced";
    }

    /** Whether the balancer is on and has nothing to do. */
    public boolean idle() {
        return !state.equals("off") && moves == 0 && spreadPercent <= TOLERANCE_PERCENT;
    }

    /** Describes the state in one line. */
    public String text() {
        return (pause.isEmpty() ? state : state + " (" + pause + ")")
                + (moves == 0 ? "" : ", " + progress())
                + ", "
                + spread();
    }

    public String progress() {
        return "%s in progress with %s left to copy"
                .formatted(
                        Count.of(moves, "move"),
                        new ByteSize(Math.ceilDiv(leftBytes, 1 << 20) << 20));
    }

    public String spread() {
        return "device fills differ by up to %d points".formatted(Math.round(spreadPercent));
    }
}
