package io.ashlar.metadata.catalog;

import io.ashlar.metadata.table.TableView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Reads a table of schedules one page at a time, so that the cost of the leader's poll does not
 * grow with the table. A table that fits into a page is read in full each time. Not thread-safe.
 */
final class Sweep {

    static final int PAGE = 2000;

    private long next;

    /**
     * Returns the next rows.
     *
     * @param states what the caller remembers about each row; entries of removed rows are dropped
     */
    <V> Map<Long, V> next(TableView<Long, V> table, List<NavigableMap<Long, ?>> states) {
        List<Map.Entry<Long, V>> page = table.page(next, Long.MAX_VALUE, PAGE);
        Map<Long, V> rows = new LinkedHashMap<>();
        page.forEach(entry -> rows.put(entry.getKey(), entry.getValue()));
        boolean end = page.size() < PAGE;
        long last = end ? Long.MAX_VALUE : page.getLast().getKey();
        states.forEach(
                state -> state.subMap(next, true, last, true).keySet().retainAll(rows.keySet()));
        next = end ? 0 : last + 1;
        return rows;
    }
}
