package io.ashlar.ops.volume.api;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects one page of a search from items in any order, and holds only that page. */
final class SearchPage<T> {

    private final List<String> words;
    private final String after;
    private final int limit;
    private final TreeMap<String, T> first = new TreeMap<>();
    private boolean more;

    /**
     * Starts a search.
     *
     * @param search words that must all occur in an item's text, in any letter case
     * @param after the sort key after which the page starts; empty for the first page
     */
    SearchPage(String search, String after, int limit) {
        this.words =
                Stream.of(search.toLowerCase(Locale.ROOT).split("\\s+", -1)).distinct().toList();
        this.after = after;
        this.limit = limit;
    }

    void add(String sortKey, String text, T item) {
        if (sortKey.compareTo(after) <= 0
                || !words.stream().allMatch(text.toLowerCase(Locale.ROOT)::contains)) {
            return;
        }
        first.put(sortKey, item);
        if (first.size() > limit) {
            first.pollLastEntry();
            more = true;
        }
    }

    List<T> items() {
        return List.copyOf(first.values());
    }

    /** The key after which the next page starts, unless this is the last. */
    Optional<String> next() {
        return more ? Optional.of(first.lastKey()) : Optional.empty();
    }
}
