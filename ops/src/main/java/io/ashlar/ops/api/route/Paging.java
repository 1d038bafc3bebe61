package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The page that a request asks for. A cursor encodes the sort key of the previous page's last item,
 * so it stays valid on every instance, and when that item is deleted.
 *
 * @param after the sort key after which the page starts; empty for the first page
 */
public record Paging(String after, int limit) {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 500;

    static final Parameter CURSOR = Parameter.text("cursor", "The `next` of the previous page.");
    public static final Parameter LIMIT =
            new Parameter(
                    "limit",
                    "integer",
                    "The most items on the page, from 1 to %d. The default is %d."
                            .formatted(MAX_LIMIT, DEFAULT_LIMIT));

    static Paging of(Optional<String> cursor, Optional<String> limit) {
        int most = limit.map(Integer::parseInt).orElse(DEFAULT_LIMIT);
        if (most < 1 || most > MAX_LIMIT) {
            throw LIMIT.invalid("must be from 1 to " + MAX_LIMIT);
        }
        try {
            return new Paging(
                    new String(Base64.getUrlDecoder().decode(cursor.orElse("")), UTF_8), most);
        } catch (IllegalArgumentException _) {
            throw invalidCursor();
        }
    }

    private static StorageException invalidCursor() {
        return CURSOR.invalid("is not the 'next' of a page of this list");
    }

    /** Returns a sort key that orders numbers correctly. The number must not be negative. */
    public static String key(long number) {
        String digits = Long.toString(number);
        return "0".repeat(19 - digits.length()) + digits;
    }

    /** Like {@link #key}, but the largest number comes first. */
    public static String descendingKey(long number) {
        return key(Long.MAX_VALUE - number);
    }

    /** Returns the number after which the page starts, in a list whose keys are numbers. */
    public long afterNumber() {
        if (!after.matches("(0\\d{18})?")) {
            throw invalidCursor();
        }
        return after.isEmpty() ? 0 : Long.parseLong(after);
    }

    /** Creates a page whose successor starts after the key {@code next}; empty for the last. */
    public static <T> Page<T> page(List<T> items, String next) {
        return new Page<>(
                items,
                Optional.of(next)
                        .filter(key -> !key.isEmpty())
                        .map(key ->
                                Base64.getUrlEncoder()
                                        .withoutPadding()
                                        .encodeToString(key.getBytes(UTF_8))));
    }

    /** Cuts this page out of a complete list, whose keys must be unique. */
    public <T> Page<T> of(List<T> all, Function<T, String> key) {
        return of(all, key, Optional::of);
    }

    /**
     * Cuts this page out of a complete list, and converts only the rows that it needs.
     *
     * @param show converts a row, or returns empty to omit it
     */
    public <R, T> Page<T> of(List<R> all, Function<R, String> key, Function<R, Optional<T>> show) {
        List<T> items = new ArrayList<>();
        String last = "";
        for (R row :
                all.stream()
                        .filter(each -> key.apply(each).compareTo(after) > 0)
                        .sorted(Comparator.comparing(key))
                        .toList()) {
            Optional<T> item = show.apply(row);
            if (item.isPresent()) {
                if (items.size() == limit) {
                    return page(items, last);
                }
                items.add(item.get());
                last = key.apply(row);
            }
        }
        return page(items, "");
    }
}
