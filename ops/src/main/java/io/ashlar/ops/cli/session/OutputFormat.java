package io.ashlar.ops.cli.session;

/** How results are printed. */
public enum OutputFormat {
    /** Tables for people. */
    TEXT,
    /** One JSON document. */
    JSON
}
