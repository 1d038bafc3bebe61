package io.ashlar.ops.kubernetes.controller;

import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.service.Requests;
import io.grpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * One page of a list. Rows are ordered by ids that are never reused, so concurrent inserts and
 * deletes do not move other rows between pages.
 *
 * @param next the token of the next page; empty on the last page
 */
record Page<T>(List<T> rows, String next) {

    /**
     * Selects one page of {@code all}.
     *
     * @param most the maximum number of rows; 0 for no limit
     * @param from the token of the previous page; empty for the first page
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
            throw new CallFailure(Status.ABORTED, "invalid 'starting_token'; restart the listing");
        }
    }
}
