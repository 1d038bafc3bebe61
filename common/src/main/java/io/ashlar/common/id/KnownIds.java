package io.ashlar.common.id;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The ids that the mapping tables know to have been allocated. Garbage collection must keep data
 * with any other id: it is newer than the tables, or comes from an earlier metadata group that kept
 * running after they were exported.
 *
 * @param below the next id to allocate; 0 if no id is known
 * @param but excluded ranges, which an earlier metadata group may have used
 */
public record KnownIds(long below, List<Range> but) {

    /** The empty set. */
    public static final KnownIds NONE = below(0);

    /** Copies the list. */
    public KnownIds {
        but = List.copyOf(but);
    }

    /** The ids from {@code first}, inclusive, to {@code next}, exclusive. */
    public record Range(long first, long next) {

        private boolean has(long id) {
            return id >= first && id < next;
        }
    }

    /** Returns the set of all ids below {@code next}. */
    public static KnownIds below(long next) {
        return new KnownIds(next, List.of());
    }

    /** Returns the set of exactly these ids. */
    public static KnownIds only(Collection<Long> ids) {
        List<Range> gaps = new ArrayList<>();
        long next = 0;
        for (long id : new TreeSet<>(ids)) {
            gaps.add(new Range(next, id));
            next = id + 1;
        }
        return new KnownIds(next, gaps);
    }

    /** Whether the set contains this id. */
    public boolean has(long id) {
        return id < below && but.stream().noneMatch(range -> range.has(id));
    }

    /** Whether the set can contain any id. */
    public boolean any() {
        return below > 0;
    }
}
