package io.ashlar.metadata.catalog.rules;

import java.util.Collection;
import java.util.stream.Collectors;

/** Lists names in the leader's messages. */
public final class Names {
    private Names() {}

    /** Returns all names, or "none". */
    public static String all(Collection<?> names) {
        return names.isEmpty() ? "none" : first(names, names.size());
    }

    /** Returns the first names, and counts the others. */
    public static String first(Collection<?> names, int maximum) {
        int more = names.size() - maximum;
        return names.stream().limit(maximum).map(Object::toString).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
