package io.ashlar.metadata.table;

/**
 * How the rows of a table are stored: as a protobuf message, or in a fixed layout.
 *
 * @param <V> the row type
 */
public sealed interface RowFormat<V> permits Layout, RowFormat.Message {

    /** A record that is stored as the protobuf message of the same name. */
    record Message<V>(Class<V> type) implements RowFormat<V> {}
}
