package io.ashlar.ops.csi;

import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A part of a list, in the order of numbers that are given once: what comes and goes meanwhile
 * moves nothing else from one page to another.
 *
 * @param next where the next page begins; empty if there is none
 */
record Page<T>(List<T> rows, String next) {

    /**
     * Cuts a page.
     *
     * @param most how many rows; 0 for all
     * @param from what the page before said; empty for the first
     */
    static <T> Page<T> of(List<T> all, ToLongFunction<T> number, int most, String from) {
        if (most < 0) {
            throw Requests.invalid("'max_entries' must not be negative");
        }
        long first = from.isEmpty() ? 0 : place(from);
        List<T> rest =
                all.stream()
                        .filter(row -> number.applyAsLong(row) >= first)
                        .sorted(Comparator.comparingLong(number))
                        .toList();
        boolean more = most > 0 && rest.size() > most;
        return more
                ? new Page<>(
                        rest.subList(0, most), Long.toString(number.applyAsLong(rest.get(most))))
                : new Page<>(rest, "");
    }

    private static long place(String from) {
        try {
            return Long.parseLong(from);
        } catch (NumberFormatException e) {
            throw new CallFailure(
                    Status.ABORTED, "invalid 'starting_token'; restart the listing");
        }
    }
}
