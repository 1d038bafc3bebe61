package io.ashlar.common.id;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The set of ids that the metadata group is known to have allocated. It keeps garbage collection on
 * a device from deleting data that may still be needed: data is deleted only if its id is in this
 * set.
 *
 * <p>An id can be missing from the set for two reasons. It may have been allocated after the set
 * was read. Or the current metadata group was started from an export of an earlier group's tables,
 * and the earlier group allocated the id after that export.
 *
 * @param below the exclusive upper bound of the set, which is the next id to allocate; 0 for the
 *     empty set
 * @param but the ranges that are excluded from the set, because an earlier metadata group may have
 *     used them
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
