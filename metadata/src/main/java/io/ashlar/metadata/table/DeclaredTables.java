package io.ashlar.metadata.table;

import org.jspecify.annotations.Nullable;

/**
 * Implements the tables of {@link Schema} with one method that opens a table. A table is opened at
 * its first use. Concurrent readers may each open it.
 */
public abstract class DeclaredTables implements Tables {

    private final @Nullable Table<?, ?>[] opened = new Table<?, ?>[Schema.tables().size()];

    /** Opens no table yet. */
    protected DeclaredTables() {}

    /** Returns the implementation of a table. */
    protected abstract <K, V> Table<K, V> open(TableSpec<K, V> spec);

    /** Sets the implementation of a table, in place of {@link #open}. */
    protected final <K, V> void use(TableSpec<K, V> spec, Table<K, V> table) {
        opened[spec.index()] = table;
    }

    @Override
    public final <K, V> Table<K, V> table(TableSpec<K, V> spec) {
        @SuppressWarnings("unchecked") // use() stores only a table of the spec's types
        Table<K, V> table = (Table<K, V>) opened[spec.index()];
        if (table == null) {
            table = open(spec);
            use(spec, table);
        }
        return table;
    }
}
