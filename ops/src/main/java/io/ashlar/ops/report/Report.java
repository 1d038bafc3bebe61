package io.ashlar.ops.report;

/** The result of a command. Its record components are the JSON output. */
public interface Report {

    /** The human-readable output, without a final newline. */
    String text();
}
