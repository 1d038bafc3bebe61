package io.ashlar.dataplane.nbd.protocol;

/** The directory query that a handshake is waiting for, and the option that caused it. */
sealed interface PendingQuery {

    /** No query is pending. */
    record None() implements PendingQuery {}

    /** All exports, for LIST. */
    record Exports() implements PendingQuery {}

    /** An attachment, for EXPORT_NAME. */
    record ExportName(String name) implements PendingQuery {}

    /** One export, for INFO or GO. */
    record Export(int option, ExportRequest request) implements PendingQuery {}

    /** One export, for LIST_META_CONTEXT or SET_META_CONTEXT. */
    record Contexts(int option, ContextRequest request) implements PendingQuery {}
}
