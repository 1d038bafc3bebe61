package io.ashlar.metadata.model;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot's points, of which only the number and the first are decoded. A volume can have a
 * million points, and few readers of its snapshots need any. Immutable.
 */
public abstract sealed class ExtentCuts extends AbstractList<ExtentCut> implements RandomAccess {
    private final ExtentCut first;
    private final int size;

    private ExtentCuts(ExtentCut first, int size) {
        this.first = first;
        this.size = size;
    }

    /** Returns a list that calls {@code decode} when a later point is first needed. */
    public static List<ExtentCut> lazy(
            ExtentCut first, int size, Supplier<List<ExtentCut>> decode) {
        return new Lazy(first, size, decode);
    }

    /**
     * Returns a list that throws {@link IllegalStateException} for the later points. A shorter list
     * would be mistaken for the snapshot of a smaller volume.
     */
    public static List<ExtentCut> abridged(ExtentCut first, int size) {
        return new Abridged(first, size);
    }

    abstract List<ExtentCut> all();

    @Override
    public int size() {
        return size;
    }

    @Override
    public ExtentCut get(int index) {
        return index == 0 ? first : all().get(index);
    }

    private static final class Lazy extends ExtentCuts {
        private final Supplier<List<ExtentCut>> decode;
        private volatile List<ExtentCut> decoded = List.of();

        Lazy(ExtentCut first, int size, Supplier<List<ExtentCut>> decode) {
            super(first, size);
            this.decode = decode;
        }

        @Override
        List<ExtentCut> all() {
            if (decoded.isEmpty()) {
                decoded = decode.get();
            }
            return decoded;
        }
    }

    static final class Abridged extends ExtentCuts {
        private Abridged(ExtentCut first, int size) {
            super(first, size);
        }

        @Override
        List<ExtentCut> all() {
            throw new IllegalStateException(
                    "the snapshot's row is abridged: use Query.ReadSnapshot");
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Abridged cuts
                    && size() == cuts.size()
                    && getFirst().equals(cuts.getFirst());
        }

        @Override
        public int hashCode() {
            return getFirst().hashCode();
        }

        @Override
        public String toString() {
            return "[" + getFirst() + " and " + (size() - 1) + " more]";
        }
    }
}
