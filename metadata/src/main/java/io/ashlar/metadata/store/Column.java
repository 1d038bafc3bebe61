package io.ashlar.metadata.store;

import io.ashlar.metadata.codec.RowMessages;
import io.ashlar.metadata.table.Layout;
import io.ashlar.metadata.table.RowFormat;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * Where a table is stored, and the bytes of its keys and rows. Encoded keys sort in the same order
 * as the keys that they encode.
 *
 * <p>Tables added after the first version share the column family "default", and prefix their keys
 * with the table's name. They cannot have their own column families, because metadata peers send
 * each other their databases, and an earlier version cannot open a database with an unknown column
 * family.
 */
final class Column<K, V> {

    /** The tables with their own column family, in the order of their numbers. */
    static final List<TableSpec<?, ?>> FAMILIES =
            List.of(
                    Schema.VOLUMES,
                    Schema.NAMES,
                    Schema.REQUESTS,
                    Schema.EXTENTS,
                    Schema.LOCATIONS,
                    Schema.SERVERS,
                    Schema.DEVICES,
                    Schema.USAGE);

    private static final byte[] NO_PREFIX = {};

    private final TableSpec<K, V> spec;
    private final int number;
    private final byte[] prefix;

    Column(TableSpec<K, V> spec) {
        this.spec = spec;
        this.number = number(spec);
        this.prefix =
                number == Database.DEFAULT
                        ? Keys.text(spec.name() + (spec.hasOneRow() ? "" : "/"))
                        : NO_PREFIX;
    }

    /** Returns the index of a table's column family: 0 for "default", and from 1 for the others. */
    static int number(TableSpec<?, ?> spec) {
        for (int i = 0; i < FAMILIES.size(); i++) {
            if (FAMILIES.get(i).index() == spec.index()) {
                return i + 1;
            }
        }
        return Database.DEFAULT;
    }

    int number() {
        return number;
    }

    /** Returns the prefix of all its keys. */
    byte[] from() {
        return prefix;
    }

    /** Returns the exclusive upper bound of its keys. */
    Optional<byte[]> until() {
        if (spec.hasOneRow()) {
            return Optional.of(Keys.after(prefix));
        }
        return number == Database.DEFAULT
                ? Optional.of(Keys.text(spec.name() + "0")) // '0' is '/' + 1
                : Optional.empty();
    }

    byte[] keyBytes(K key) {
        return LayoutBytes.write(prefix, spec.key().layout(), key);
    }

    K key(byte[] bytes) {
        return LayoutBytes.read(bytes, prefix.length, spec.key().layout());
    }

    byte[] rowBytes(V row) {
        return switch (spec.row()) {
            case Layout<V> layout -> LayoutBytes.write(NO_PREFIX, layout, row);
            case RowFormat.Message<V>(Class<V> type) -> RowMessages.toBytes(type, row);
        };
    }

    V row(byte[] bytes) {
        return switch (spec.row()) {
            case Layout<V> layout -> LayoutBytes.read(bytes, 0, layout);
            case RowFormat.Message<V>(Class<V> type) ->
                    RowMessages.fromBytes(spec.name(), type, bytes);
        };
    }

    /** Returns the lowest format that can store this row. */
    int format(V row) {
        return spec.format().apply(row).number();
    }
}
