package io.ashlar.common.id;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The ids that tables know to have been given out. What a device holds under another one is newer
 * than the tables, or of a group that went on after they were written: it must not be given up.
 *
 * @param below the next one to give out; 0 if nothing is known
 * @param but ranges which an earlier group may have used
 */
public record KnownIds(long below, List<Range> but) {

    /** Nothing is known. */
    public static final KnownIds NONE = below(0);

    /** Copies the list. */
    public KnownIds {
        but = List.copyOf(but);
    }

    /** From {@code first} to the one before {@code next}. */
    public record Range(long first, long next) {

        private boolean has(long id) {
            return id >= first && id < next;
        }
    }

    /** All below an id. */
    public static KnownIds below(long next) {
        return new KnownIds(next, List.of());
    }

    /** Exactly these. */
    public static KnownIds only(Collection<Long> ids) {
        List<Range> gaps = new ArrayList<>();
        long next = 0;
        for (long id : new TreeSet<>(ids)) {
            gaps.add(new Range(next, id));
            next = id + 1;
        }
        return new KnownIds(next, gaps);
    }

    /** Whether it is one of them. */
    public boolean has(long id) {
        return id < below && but.stream().noneMatch(range -> range.has(id));
    }

    /** Whether any id can be known. */
    public boolean any() {
        return below > 0;
    }
}
