package io.ashlar.ops.cli.session;

/** The format in which results are printed. */
public enum OutputFormat {
    /** Human-readable tables. */
    TEXT,
    /** One JSON document. */
    JSON
}
