package io.ashlar.metadata.table;

/** The key of a table with one row, which is stored under the table's name. */
public enum Only {
    ROW
}
