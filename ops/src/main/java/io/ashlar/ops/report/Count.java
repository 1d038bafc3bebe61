package io.ashlar.ops.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Formats counts, lists and durations as English phrases. */
public final class Count {

    /** The number of names shown before a list is abbreviated. */
    private static final int NAMED = 5;

    private Count() {}

    /** For example {@code 1 mirror}, {@code 3 mirrors}. */
    public static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** For example {@code a, b and c}. */
    public static String list(Collection<?> things) {
        return join(things, " and ");
    }

    /** For example {@code a, b or c}. */
    public static String alternatives(Collection<?> things) {
        return join(things, " or ");
    }

    private static String join(Collection<?> things, String conjunction) {
        var names = things.stream().map(String::valueOf).toList();
        if (names.size() < 2) {
            return String.join("", names);
        }
        return names.subList(0, names.size() - 1).stream().collect(Collectors.joining(", "))
                + conjunction
                + names.getLast();
    }

    /** Lists the first few names and counts the rest. */
    public static String names(List<String> all, String noun) {
        if (all.size() <= NAMED + 1) { // avoids "and 1 other"
            return list(all);
        }
        List<String> named = new ArrayList<>(all.subList(0, NAMED));
        named.add(of(all.size() - NAMED, "other " + noun));
        return list(named);
    }

    /** Formats a duration in the largest unit that divides it evenly. */
    public static String duration(Duration time) {
        long seconds = time.toSeconds();
        if (seconds >= 3600 && seconds % 3600 == 0) {
            return of(seconds / 3600, "hour");
        }
        return seconds >= 60 && seconds % 60 == 0
                ? of(seconds / 60, "minute")
                : of(seconds, "second");
    }
}
